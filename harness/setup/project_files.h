// The files that a project consists of: what git knows or would take in, without anything that a build made.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/setup/found_suite.h"

namespace setup {

// By their paths from here. Without git, all that lies here and below, but nothing hidden.
std::vector<std::string> project_files();

// Those of them that git does not know and does not ignore, folders as a whole with a slash at the end; none without
// git.
std::vector<std::string> unknown_to_git();

// This is only declared, for the reason that data_files.h gives.
std::vector<std::string> data_read_by(const FoundSuite& suite, const std::vector<std::string>& files,
                                      const std::vector<std::string>& arguments = {});

// "a/b" for "a/b/c.go"; "." for a file that lies here.
std::string folder_of(const std::string& file);

}  // namespace setup
