// Measures what targets and charts need, in rounds, and no more often than it takes to decide each target.
//
// Each round first measures ratios on all cores, each as a pair on one core. Then it gives the machine to one process
// at a time: to benchmarks with several threads, to bounds, and to those whose times make up the history. After about
// three rounds, only undecided targets are measured further, the cheap ones first.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "harness/record/plan_for_targets.h"
#include "harness/record/solo_timing.h"

namespace harness {

struct RoundContext {
  Tools& tools;
  Random& random;
  std::uint64_t seed;  // the seed of `random`, for display
  std::int64_t session;
  std::span<const budget::Budget> targets;
  double limit_s = 0;  // no round starts after this time, except the first; 0: no limit
};

// Stores every launch in the session, and returns the benchmarks that failed or were skipped. `offered` has a task for
// each place in `needs`, and every task's suite has a declaration (docs/suite-protocol.md).
std::vector<BenchmarkFailure> time_in_rounds(const RoundContext& context, std::span<const Task> offered,
                                             std::span<const Need> needs);

}  // namespace harness
