// Describes the commits that a comparison judges: a single one by its subject, and several by their count.
#pragma once

#include <cstddef>
#include <nlohmann/json_fwd.hpp>
#include <string>

#include "harness/git/commit_names.h"

namespace harness {

struct JudgedCommits {
  std::size_t count = 0;    // non-merge commits in head but not in base; 0 if there are none, or if it's unknown
  CommitName only = {};     // set if there is exactly one
  std::string branch = {};  // head's branch, or "" if it has none
};

// Merges are ignored, because GitHub tests a pull request as a generated merge commit that nobody would recognise; the
// changes are the commits of the branch. `is_checked_out` means that head is the current checkout.
JudgedCommits judged_commits(const std::string& folder, const std::string& base, const std::string& head,
                             bool is_checked_out);

// Returns the JSON for a session's details: {"branch": "feature", "commits": 1, "commit": {"id", "subject", "author"}}.
nlohmann::json json_of(const JudgedCommits& commits);

}  // namespace harness
