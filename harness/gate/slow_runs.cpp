#include "harness/gate/slow_runs.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <vector>

#include "harness/stats/small_sample_intervals.h"
#include "harness/stats/summary.h"

namespace gate {
namespace {

// The chance that a session calls any benchmark slower because of slow runs that both versions have.
constexpr double slow_runs_error = 0.003;
// If the versions are equal, a slow run is in either with the same chance, so a bet on the new one is fair. This one
// stakes 80 % of its capital on each slow run, which forgives one in the old version for every three in the new one.
constexpr double stake = 0.8;

// Noise may reach a low threshold in both versions, and a second speed may not reach a high one, so several are tried.
std::array<double, 3> thresholds_for(double tolerance) {
  constexpr double second_speed = 0.15, four_times = 1.39, min_tolerances = 3;
  const double lowest = std::max(second_speed, min_tolerances * tolerance);
  return {lowest, std::max(lowest, far_slower_run), std::max(lowest, four_times)};
}

// Compares the sums of both versions' costs. A rate's cost is its inverse.
void compare_means(const Contrast& contrast, SlowRuns& runs) {
  const bool is_rate = contrast.series.better == harness::Better::more;
  const auto cost_of = [&](double value) { return is_rate ? 1 / value : value; };
  std::vector<double> base, head;
  for (std::size_t i = 0; i < contrast.base.size(); ++i) {
    base.push_back(cost_of(contrast.base[i]));
    head.push_back(cost_of(contrast.head[i]));
  }
  const double ratio = stats::mean(head) / stats::mean(base), pairs = double(base.size());
  double squares = 0;
  for (std::size_t i = 0; i < base.size(); ++i) squares += std::pow(head[i] - ratio * base[i], 2);
  const double relative_error = std::sqrt(squares / (pairs - 1) / pairs) / stats::mean(head);
  const double width = stats::student_quantile_above(base.size() - 1, confirmation_error) * relative_error;
  runs.base_mean = cost_of(stats::mean(base));
  runs.head_mean = cost_of(stats::mean(head));
  runs.change = std::log(ratio);
  runs.lo = runs.change - width;
  runs.hi = runs.change + width;
}

}  // namespace

SlowRunCount count_slow_runs(std::span<const double> differences, double typical, double threshold) {
  SlowRunCount count;
  for (const double difference : differences) {
    count.in_head += difference - typical > threshold ? 1 : 0;
    count.in_base += typical - difference > threshold ? 1 : 0;
  }
  return count;
}

SlowRuns find_slow_runs(const Contrast& all_pairs, const Judged& judged) {
  const bool is_exact = judged.judgement.error == 0;
  if (is_exact || judged.scale != stats::Scale::ratio || judged.differences.empty() || all_pairs.base.size() < 2)
    return {};
  std::vector<double> differences;
  for (std::size_t i = 0; i < all_pairs.base.size(); ++i) {
    differences.push_back(stats::difference(all_pairs.base[i], all_pairs.head[i], judged.scale,
                                            all_pairs.series.better == harness::Better::more));
  }
  if (!std::ranges::all_of(differences, [](double each) { return std::isfinite(each); })) return {};
  // A change may speed up most runs, and slow down a few.
  const double median = stats::median(differences), typical = median < -judged.tolerance ? median : 0;
  const auto thresholds = thresholds_for(judged.tolerance);
  SlowRuns runs{.pairs = differences.size()};
  for (const double threshold : thresholds) {
    const SlowRunCount count = count_slow_runs(differences, typical, threshold + judged.rounding);
    const double evidence = std::pow(1 + stake, count.in_head) * std::pow(1 - stake, count.in_base) / thresholds.size();
    if (count.in_head <= count.in_base || evidence <= runs.evidence) continue;
    runs.count = count;
    runs.evidence = evidence;
  }
  compare_means(all_pairs, runs);
  runs.exceeds_tolerance = runs.change >= judged.tolerance;
  return runs;
}

bool prove_slowdown(const SlowRuns& runs, std::size_t benchmarks) {
  return runs.exceeds_tolerance && runs.lo > 0 && runs.evidence * slow_runs_error >= double(benchmarks);
}

bool need_follow_up(const SlowRuns& runs, bool are_pairs_cheap) {
  // A cost in every fourth run stays away for 24 pairs in one case of 1,000.
  const std::size_t pairs_for_each = are_pairs_cheap ? 64 : 24;
  constexpr double hopeless_evidence = 0.05;
  const std::size_t lead = runs.count.in_head - runs.count.in_base;
  return runs.exceeds_tolerance && runs.evidence > hopeless_evidence &&
         runs.pairs < std::min(lead * pairs_for_each, late_looks.back());
}

bool forbid_pass(const SlowRuns& runs) {
  constexpr double large_change = 0.2;
  return need_follow_up(runs, false) && runs.count.in_base == 0 && runs.change >= large_change;
}

}  // namespace gate
