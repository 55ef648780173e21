// Reads the dynamic symbols through which an executable and its shared libraries find each other's code and data.
#pragma once

#include <set>
#include <string>
#include <string_view>

namespace harness {

// Returns the names in .dynsym, given the contents of an ELF file. The result is empty for any other file.
std::set<std::string> dynamic_names(std::string_view file);

}  // namespace harness
