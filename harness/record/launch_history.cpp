#include "harness/record/launch_history.h"

#include <algorithm>
#include <cmath>

#include "harness/pairing/pairs.h"
#include "harness/stats/small_sample_intervals.h"

namespace harness {
namespace {

constexpr double coverage = 0.95;
constexpr double precision = 0.05;       // the half-width of the typical launch's interval, as a fraction
constexpr std::size_t min_launches = 3;  // A comparison with an earlier run needs this many.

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

bool LaunchHistory::suffice() const {
  if (primary_.empty() || has_one_value_) return false;
  return std::ranges::all_of(medians_, [&](const auto& metric) {
    const std::vector<double>& values = metric.second;
    if (values.size() < min_launches) return false;
    const auto interval = stats::level_interval(values, coverage);
    return interval->hi - interval->lo <= 2 * precision * std::abs(stats::median(values));
  });
}

bool LaunchHistory::confirm(const Launch& launch) const {
  const auto primary = medians_.find(primary_);
  if (primary == medians_.end()) return false;
  const double own = stats::median(primary_sample(launch).values), typical = stats::median(primary->second);
  return std::abs(own - typical) <= precision * std::min(std::abs(own), std::abs(typical));
}

bool LaunchHistory::differ_from(const Launch& launch) const { return medians_.contains(primary_) && !confirm(launch); }

}  // namespace harness
