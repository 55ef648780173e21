#include "harness/stats/comparable.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "harness/stats/summary.h"

namespace stats {

double comparable(const harness::Sample& sample) {
  // Using the lower quartile instead of the median reduced the spread of the pairs to 0.77 times its size, in 22
  // benchmarks of three public projects on two busy cores. The minimum did no better, and one lucky batch would
  // determine it.
  constexpr double lower_quartile = 0.25;
  const bool noise_only_adds =
      sample.series.kind == harness::MetricKind::time && sample.series.clock == harness::cpu_clock;
  return noise_only_adds ? quantile(sample.values, lower_quartile) : median(sample.values);
}

std::array<double, 2> comparable(const harness::Sample& base, const harness::Sample& head) {
  const bool can_match_batches = base.series.kind == harness::MetricKind::time &&
                                 base.values.size() == head.values.size() &&
                                 std::min(std::ranges::min(base.values), std::ranges::min(head.values)) > 0;
  if (!can_match_batches) return {comparable(base), comparable(head)};
  // Ratios of batches vary less between pairs than the launches' own medians or quartiles: 0.71 times as much with Go,
  // 0.78 with a suite of this project, and 0.95 with Google Benchmark, in 121 comparisons of identical programs.
  std::vector<double> ratios;
  for (std::size_t i = 0; i < base.values.size(); ++i) ratios.push_back(std::log(head.values[i] / base.values[i]));
  const double typical = comparable(base);
  return {typical, typical * std::exp(median(ratios))};
}

}  // namespace stats
