// A change may make only some runs far slower, as an unlucky pivot or a race does. Ranks ignore such runs, so if only
// the new version has them, the mean is judged instead. docs/judging.md explains the rule.
#pragma once

#include <cstddef>
#include <span>

#include "harness/gate/contrast.h"

namespace gate {

// A run that takes 1.5 times as long as the other version's is far slower. This is a log ratio.
inline constexpr double far_slower_run = 0.4;

struct SlowRunCount {
  std::size_t in_head = 0, in_base = 0;

  bool has_one_in_head_only() const { return in_head == 1 && in_base == 0; }
  bool has_several_in_head_only() const { return in_head > 1 && in_base == 0; }
};
// Counts the pairs that are further than `threshold` from the `typical` difference.
SlowRunCount count_slow_runs(std::span<const double> differences, double typical, double threshold);

struct SlowRuns {
  std::size_t pairs = 0;
  SlowRunCount count = {};
  // With equal versions, the chance that this ever reaches x is at most 1 / x, however often it's looked at.
  double evidence = 0;
  double base_mean = 0, head_mean = 0;
  double lo = 0, change = 0, hi = 0;  // the log ratio of the means, with a one-sided error of 1 % at each end
  bool exceeds_tolerance = false;
};

// `judged` is the judgement of the same pairs, or of the first of them.
SlowRuns find_slow_runs(const Contrast& all_pairs, const Judged& judged);

// Whether the slow runs prove a slowdown, even as the worst of all the session's `benchmarks`.
bool prove_slowdown(const SlowRuns& runs, std::size_t benchmarks);
// Whether more pairs have to show if the slow runs were an accident.
bool need_follow_up(const SlowRuns& runs, bool are_pairs_cheap);
// Whether the benchmark mustn't pass if time runs out before that.
bool forbid_pass(const SlowRuns& runs);

}  // namespace gate
