// Builds an executable's code record from the object files that it was linked from, while they still exist.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/binary/code_record.h"

namespace harness {

// `executable` is an absolute path, and the file was built in the checkout `root` by Ninja, which provides the link
// command. If the code can't be analysed, the record gives the reason.
CodeRecord code_of(const std::string& executable, const std::string& root);

// Does the same for a program that make or cargo linked. `inputs` is the tar file into which lld packed all link inputs
// (layouts.h).
CodeRecord code_in(const std::string& inputs, const std::string& executable, const std::string& root);

// Returns the shared libraries that an executable loads, according to ldd.
std::vector<std::filesystem::path> loaded_by(const std::string& executable);

}  // namespace harness
