#include "harness/gate/plain_pair_rule.h"

#include <algorithm>
#include <cmath>
#include <vector>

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

double standard_error(const PlainPairs& pairs) {
  return pairs.has_ratios ? pairs.noise / std::sqrt(double(pairs.differences.size())) : 0;
}

// However noisy the machine is, half as much time again is always followed up.
double margin_for_noise(const PlainPairs& pairs) { return std::min(2 * standard_error(pairs), std::log(1.5)); }

}  // namespace

double noise_of_plain_pairs(std::span<const double> deviations) {
  std::vector<double> gains;
  for (const double deviation : deviations) {
    if (deviation < 0) gains.push_back(-deviation);
  }
  constexpr std::size_t min_gains = 4;
  if (gains.size() < std::max(min_gains, deviations.size() / 5)) return 0;
  constexpr double median_of_half_normal = 0.6745;
  return stats::median(gains) / median_of_half_normal;
}

bool differ_from_short_pairs(const PlainPairs& pairs) {
  const double excess = stats::mean(pairs.differences) - pairs.short_change,
               margin = margin_for(pairs, pairs.tolerance);
  return excess > margin || excess < -2 * margin;  // A speed-up can't fail a gate.
}

PlainPairCall judge_plain_pairs(const PlainPairs& pairs) {
  const double margin = margin_for_more_pairs(pairs), excess = stats::mean(pairs.differences) - pairs.short_change;
  if (!(excess > std::max(margin, margin_for_noise(pairs)))) return PlainPairCall::agree;
  const std::size_t taken = pairs.differences.size();
  const std::size_t slower = count_slow_runs(pairs.differences, pairs.short_change, margin).in_head;
  const SlowRunCount slow =
      pairs.has_ratios ? count_slow_runs(pairs.differences, pairs.short_change, std::max(margin, far_slower_run))
                       : SlowRunCount();
  if (taken < thresholds.max_long_pairs) return PlainPairCall::need_more;
  // Among many benchmarks, one exceeds two standard errors by chance, and would then cost dozens of plain pairs.
  if (excess < 3 * standard_error(pairs) && taken < looks.front().pairs) return PlainPairCall::need_more;
  if (slow.has_several_in_head_only()) return PlainPairCall::show_slowdown;
  // A very short run is noisy, and a single slow run may come again.
  const bool deserves_more = pairs.pair_s <= (slow.has_one_in_head_only() ? cheap_pair_s : very_cheap_pair_s);
  if (deserves_more && taken < thresholds.long_pairs_after_slow_run) return PlainPairCall::need_more;
  const bool are_most_slower = slower * thresholds.max_long_pairs >= thresholds.min_disagreeing_long_pairs * taken;
  return are_most_slower ? PlainPairCall::show_slowdown : PlainPairCall::agree;
}

}  // namespace gate
