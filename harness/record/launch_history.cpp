#include "harness/record/launch_history.h"

#include <algorithm>
#include <cmath>

#include "harness/pairing/pairs.h"
#include "harness/stats/small_sample_intervals.h"

namespace harness {
namespace {

constexpr double coverage = 0.95;

bool are_near(double a, double b, const Precision& wanted = {}) {
  return std::abs(a - b) <= wanted.same * std::min(std::abs(a), std::abs(b));
}

}  // namespace

void LaunchHistory::add(const Launch& launch) {
  const Sample& primary = primary_sample(launch);
  primary_ = primary.series.metric;
  const bool is_single_time =
      primary.series.kind == MetricKind::time && primary.values.size() == 1 && !primary.series.exact;
  has_one_value_ = is_single_time && (has_one_value_ || medians_.empty());
  for (const Sample& sample : launch.samples) {
    const Series& series = sample.series;
    if ((series.judged || series.primary) && !series.exact)
      medians_[sample.series.metric].push_back(stats::median(sample.values));
  }
}

bool LaunchHistory::suffice(const Precision& wanted) const {
  if (primary_.empty()) return false;
  const auto primary = medians_.find(primary_);
  if (expected_ && primary != medians_.end() && are_near(primary->second[0], *expected_)) return true;
  if (has_one_value_ && !wanted.from_single_values) return false;
  return std::ranges::all_of(medians_, [&](const auto& metric) {
    const std::vector<double>& values = metric.second;
    if (std::int64_t(values.size()) < wanted.fewest) return false;
    const auto interval = stats::level_interval(values, coverage);
    return interval->hi - interval->lo <= 2 * wanted.share * std::abs(stats::median(values));
  });
}

bool LaunchHistory::confirm(const Launch& launch, const Precision& wanted) const {
  const double median = stats::median(primary_sample(launch).values);
  const auto primary = medians_.find(primary_);
  if (primary == medians_.end()) return expected_ && are_near(median, *expected_);
  return are_near(median, stats::median(primary->second), wanted);
}

bool LaunchHistory::differ_from(const Launch& launch, const Precision& wanted) const {
  return medians_.contains(primary_) && !confirm(launch, wanted);
}

}  // namespace harness
