// Recognises a change by its diff, so that it's found again after a merge, a squash or a rebase. That takes two
// hashes. One only covers the lines that are added and removed. Unlike git's patch ids, it adds up: several commits
// have the sum of their hashes, and a revert has the negative. It finds the candidates, and an exact one checks them.
#pragma once

#include <cstdint>
#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <vector>

namespace harness {

struct Patch {
  // These are the first 200 files that it changes. There are none if the repository lacks one of the versions.
  std::vector<std::string> files = {};
  std::uint64_t hash = 0;  // covers the lines that these files gain and lose
  std::string id = {};     // see patch_id()
};

// Both versions are the hashes of commits or trees.
Patch patch_between(const std::string& folder, const std::string& before, const std::string& after);

// Returns a hash of the whole diff, with the order and the neighbours of its lines, but without their numbers.
std::string patch_id(const std::string& folder, const std::string& before, const std::string& after);
// The same, but without the files that accept slowdowns, which no benchmark reads.
std::string patch_id_without_acceptances(const std::string& folder, const std::string& before,
                                         const std::string& after);

// Returns the additive hash of each file that differs, or with `is_inverse` its negative.
std::set<std::uint64_t> file_hashes(const std::string& folder, const std::string& before, const std::string& after,
                                    bool is_inverse);

// A gate stores its patch, because other clones may never get the commit that it judged.
nlohmann::json json_of(const Patch& patch);
Patch patch_from(const nlohmann::json& stored);

struct CommitPatch {
  std::string commit;
  std::uint64_t hash = 0;
};

// Returns the first parents in (before, after] that change the files of `patch`, oldest first. Their hashes only cover
// these files.
std::vector<CommitPatch> commits_changing(const std::string& folder, const Patch& patch, const std::string& before,
                                          const std::string& after);

}  // namespace harness
