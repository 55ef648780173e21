// Lists a project's files: those that git tracks or would add, without build products.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/init/found_suite.h"

namespace setup {

// Returns paths relative to the current folder. Without git, it returns all files below it that aren't hidden.
std::vector<std::string> project_files();

// Returns the untracked files that git doesn't ignore. An untracked folder is one entry that ends with a slash. Returns
// none without git.
std::vector<std::string> unknown_to_git();

// This is only declared, for the reason that data_files.h gives.
std::vector<std::string> data_read_by(const FoundSuite& suite, const std::vector<std::string>& files,
                                      const std::vector<std::string>& arguments = {});

// Returns "a/b" for "a/b/c.go", and "." for a file in the current folder.
std::string folder_of(const std::string& file);

}  // namespace setup
