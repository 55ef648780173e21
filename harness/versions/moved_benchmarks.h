// Many tools put a benchmark's file into its name, so moving the file renames it.
#pragma once

#include <string>
#include <vector>

#include "harness/config/policy.h"

namespace harness {

// Returns the names that a benchmark may have after these files have moved. A name may have only the end of the path,
// with or without the file's extension, and with dots or "::" instead of slashes.
std::vector<std::string> names_after_move(const std::string& name, const std::vector<Rename>& moved_files);

}  // namespace harness
