// Reads C, C++ and Rust sources from the commits or trees of a repository, for EditedFunctions. Nothing is written.
#pragma once

#include <string>
#include <vector>

#include "harness/git/git.h"

namespace harness {

// Returns the git diff of these sources with whole files as context, or "" if so many files changed that naming
// functions would be meaningless.
std::string source_changes(const std::string& folder, const std::string& before, const std::string& after,
                           const Environment& environment);
// Returns the concatenated sources of a tree that contain one of these words.
std::string sources_with(const std::string& folder, const std::string& tree, const std::vector<std::string>& words,
                         const Environment& environment);

}  // namespace harness
