// Runs git so that its output can be parsed: neither the user's display settings nor the variables that git sets for
// its hooks affect the output. Settings that determine which files a checkout has still apply.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "harness/process/starting/shell.h"

namespace harness {

using Environment = std::map<std::string, std::string>;

// Pass this to git() to stop a partial clone from fetching each missing commit or file from its remote.
inline const Environment not_fetching = {{"GIT_NO_LAZY_FETCH", "1"}};

// Whether `name` looks like a commit hash, possibly abbreviated to as few as 7 digits.
bool is_hash(const std::string& name);

// The user's clone. We never write to it.
struct Clone {
  std::string folder;   // the git directory: .git, or that of a linked work tree or a submodule
  std::string objects;  // "" if there is no clone
};

// Runs git in `folder` ("" for the current folder), with `arguments` that the caller has quoted for the shell. Unless
// the variables in `added` select a repository, git uses the repository in the user's $GIT_DIR, or else the repository
// that contains the folder.
ShellResult git(const std::string& arguments, const std::string& folder, const Environment& added = {},
                double limit_s = 3600, Command::Keep kept = Command::Keep::end);

// Splits the output of git's -z option, which ends each name or record with a NUL.
std::vector<std::string> split_at_nul(const std::string& output);

// Returns git's own explanation of a failure, with the command that it suggests.
std::string git_reason(const ShellResult& result);

// Returns environment variables that make git read the objects of `clone`, but write all new objects to `own_objects`,
// including those that a partial clone fetches.
Environment borrowing(const Clone& clone, const std::string& own_objects);

}  // namespace harness
