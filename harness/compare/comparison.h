// Compares two versions and returns verdicts. The steps are calibration, self-checks, counting, paired timing
// (runner.h), and applying the policy. A comparison stores one session, plus a second one if a change
// has to be confirmed.
#pragma once

#include <functional>
#include <optional>

#include "harness/compare/comparison_result.h"
#include "harness/compare/shard_assignment.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/version_pair.h"

namespace harness {

struct ComparisonOptions {
  std::optional<std::int64_t> parent = {};  // the gate that this comparison is a part of
  std::string release = {};                 // base's name, if base is the last release
  // May add to the result before the session is concluded.
  std::function<void(ComparisonResult&)> then = {};
  Shard shard = {};
  double prepared_s = 0;  // how long building the versions took
  // May add the responsible commits to the findings about causes. `measuring_s` is how long one benchmark took to
  // measure, and `limit_s` is the time limit for the search.
  std::function<void(ComparisonResult&, double measuring_s, double limit_s)> find_commits = {};
  std::string history_role = {};  // if the comparison is part of a history (store/anchor_history.h)
  std::string history_base = {};  // the old commit; commits with equal files share a build, which names only one
  std::size_t fixed_pairs = 0;    // if set, every benchmark gets this many pairs, and changes aren't confirmed
  bool has_code_records = false;  // both folders record their code like a commit's build, so unchanged code is skipped
};

ComparisonResult compare(const Request& request, const VersionPair& sides, Tools& tools,
                         const ComparisonOptions& options = {});

}  // namespace harness

#include "compat/names/comparison.h"
