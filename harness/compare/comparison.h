// Compares two versions, and returns verdicts. A gate is a list of comparisons, and has three steps: plan
// (comparison_plan.h), measure (measurement.h) and conclude (conclusion.h). `ab`, shards and the history take the same
// steps. Each comparison stores one session, plus a second one if a change has to be confirmed.
#pragma once

#include <functional>
#include <optional>

#include "harness/compare/shard_assignment.h"
#include "harness/model/comparison_result.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/version_pair.h"

namespace harness {

struct StoppingRule;

struct ComparisonOptions {
  std::optional<std::int64_t> parent = {};  // the gate that this comparison is a part of
  std::string release = {};                 // base's name, if base is the last release
  Shard shard = {};
  double prepared_s = 0;  // how long building the versions took
  // May add the responsible commits to the rows' causes. `measuring_s` is how long one benchmark took to
  // measure, and `limit_s` is the time limit for the search.
  std::function<void(ComparisonResult&, double measuring_s, double limit_s)> find_commits = {};
  std::string history_role = {};  // if the comparison is part of a history (store/anchor_history.h)
  std::string history_base = {};  // the old commit; commits with equal files share a build, which names only one
  std::size_t fixed_pairs = 0;    // if set, every benchmark gets this many pairs, and changes aren't confirmed
  bool has_code_records = false;  // both folders record their code like a commit's build, so unchanged code is skipped
  const StoppingRule* rule = nullptr;                     // replaces the gate's rule (stopping_rule.h)
  std::function<void(const VersionPair&)> on_built = {};  // build_and_compare() calls it before it measures
  // The versions are built for these benchmarks, so that a narrower request finds the same builds in the cache.
  std::optional<Filter> build_filter = {};
  // A filter only has names, so these leave out a benchmark on one platform, and single figures of the others.
  std::function<bool(const std::string& benchmark, const std::string& platform)> skips_benchmark = {};
  std::function<bool(const Series&)> skips_figure = {};
};

// A comparison throws this if a signal arrives after something was measured. The gate can be resumed.
struct InterruptedComparison : Error {
  InterruptedComparison(const Error& error, ComparisonResult so_far) : Error(error), result(std::move(so_far)) {}
  ComparisonResult result;
};

// Builds the versions and the last release, and compares them. If a check finds that they have to be built again, it
// starts over.
ComparisonResult build_and_compare(Request request, Tools& tools, ComparisonOptions options = {});

// Compares two versions that are already built, and no release.
ComparisonResult compare(const Request& request, const VersionPair& sides, Tools& tools,
                         const ComparisonOptions& options = {});

}  // namespace harness
