// Lists a project's files: those that git tracks or would add, without build products.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/discovery/found_suite.h"

namespace setup {

// Returns paths relative to the current folder. Without git, it returns all files below that folder, except hidden
// ones.
std::vector<std::string> project_files();

// Returns the untracked files that git doesn't ignore. An untracked folder is one entry that ends with a slash. Without
// git, the list is empty.
std::vector<std::string> unknown_to_git();

// Returns "a/b" for "a/b/c.go", and "." for a file in the current folder.
std::string folder_of(const std::string& file);

}  // namespace setup
