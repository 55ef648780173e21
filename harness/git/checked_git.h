// Runs git in the user's repository, and turns its failure into an Error with the right exit code.
#pragma once

#include <string>
#include <vector>

#include "harness/git/git.h"

namespace harness {

// Throws an Error(store) that begins with `message` if the disk of `folder` is full.
void throw_if_disk_is_full(const std::string& message, const std::string& folder);

// Returns the output of a git command that ran in `folder`. If it failed, throws an Error that begins with `action`:
// Error(store) if the disk is full, else Error(usage).
std::string checked_output(const ShellResult& result, const std::string& folder, const std::string& action);

// Runs git, and returns all of its output. Throws like checked_output().
std::string checked_git(const std::string& arguments, const std::string& folder, const std::string& action,
                        const Environment& added = {});

// Runs git with paths on its standard input, each followed by a NUL. There may be too many for a command line.
ShellResult git_with_paths(const std::string& arguments, const std::vector<std::string>& paths,
                           const std::string& folder, const Environment& added = {});

}  // namespace harness
