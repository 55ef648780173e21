// Recognises a change by the lines that it adds and removes, so that it's found again after a squash or a rebase.
// Unlike git's patch ids, these hashes add up: several commits have the sum of their hashes, and a revert has the
// negative.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace harness {

struct Patch {
  std::string pathspecs = {};  // the files that it changes, quoted for the shell
  std::uint64_t hash = 0;      // 0 if it's empty, or if the repository lacks one of the commits
};

// A large change is only recognised by its first 200 files.
Patch patch_between(const std::string& folder, const std::string& before, const std::string& after);

struct CommitPatch {
  std::string commit;
  std::uint64_t hash = 0;
};

// Returns the first parents in (before, after] that change the files of `patch`, oldest first. Their hashes only cover
// these files.
std::vector<CommitPatch> commits_changing(const std::string& folder, const Patch& patch, const std::string& before,
                                          const std::string& after);

}  // namespace harness
