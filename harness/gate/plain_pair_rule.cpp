#include "harness/gate/plain_pair_rule.h"

#include <algorithm>
#include <cmath>

#include "harness/gate/rule.h"
#include "harness/stats/small_sample_intervals.h"
#include "harness/stats/summary.h"

namespace gate {
namespace {

constexpr double very_cheap_pair_s = 1, cheap_pair_s = 10, affordable_pair_s = 60;

// A large change seldom has the same size in short and plain runs.
double margin_for(const PlainPairs& pairs, double tolerance) {
  return std::max({tolerance, pairs.has_ratios ? thresholds.min_long_run_margin : 0, std::abs(pairs.short_change) / 2});
}

// In a long suite, noise would put some benchmark beyond its tolerance in every pair.
double margin_for_more_pairs(const PlainPairs& pairs) {
  constexpr double tolerances = 3;
  const double wide_margin = std::log(pairs.pair_s <= affordable_pair_s ? 1.15 : 1.25);
  const double wide = pairs.has_ratios ? std::max(pairs.tolerance, wide_margin) : tolerances * pairs.tolerance;
  return margin_for(pairs, pairs.pair_s <= cheap_pair_s ? pairs.tolerance : wide);
}

}  // namespace

bool differ_from_short_pairs(const PlainPairs& pairs) {
  const double excess = stats::mean(pairs.differences) - pairs.short_change,
               margin = margin_for(pairs, pairs.tolerance);
  return excess > margin || excess < -2 * margin;  // A speed-up can't fail a gate.
}

PlainPairCall judge_plain_pairs(const PlainPairs& pairs) {
  const double margin = margin_for_more_pairs(pairs);
  if (!(stats::mean(pairs.differences) - pairs.short_change > margin)) return PlainPairCall::agree;
  const std::size_t taken = pairs.differences.size();
  const std::size_t slower = count_slow_runs(pairs.differences, pairs.short_change, margin).in_head;
  const SlowRunCount slow =
      pairs.has_ratios ? count_slow_runs(pairs.differences, pairs.short_change, std::max(margin, far_slower_run))
                       : SlowRunCount();
  if (taken < thresholds.max_long_pairs) return PlainPairCall::need_more;
  if (slow.has_several_in_head_only()) return PlainPairCall::show_slowdown;
  // A very short run is noisy, and a single slow run may come again.
  const bool deserves_more = pairs.pair_s <= (slow.has_one_in_head_only() ? cheap_pair_s : very_cheap_pair_s);
  if (deserves_more && taken < thresholds.long_pairs_after_slow_run) return PlainPairCall::need_more;
  const bool are_most_slower = slower * thresholds.max_long_pairs >= thresholds.min_disagreeing_long_pairs * taken;
  return are_most_slower ? PlainPairCall::show_slowdown : PlainPairCall::agree;
}

}  // namespace gate
