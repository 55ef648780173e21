#include "harness/profile/script_slowdown.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "harness/process/scripts/script_suite.h"
#include "harness/stats/summary.h"
#include "harness/text/rate.h"

namespace harness {

bool is_slowdown_of_script(const Slowdown& slowdown) {
  const Task& task = slowdown.measured->task;
  return task.head_arm->suite.kind == SuiteKind::metric && is_script_figure(task.head);
}

double time_ratio(const Verdict& verdict) {
  constexpr double lowest_rate = 1e-6;  // A rate may drop to zero.
  const double change = verdict.change.value_or(0);
  const std::optional<double> rate = ratio_of_rate(change, verdict.series, verdict.base_median.value_or(0));
  return rate ? 1 / std::max(*rate, lowest_rate) : std::exp(change);
}

double profiled_time_ratio(const Slowdown& slowdown) {
  const double own_ratio = time_ratio(*slowdown.verdict);
  if (!is_slowdown_of_script(slowdown)) return own_ratio;
  const auto processor_ns = [](const Launch& launch) {
    return std::max(1.0, double(launch.user_ns + launch.system_ns));
  };
  std::vector<double> ratios;
  for (const auto& [base, head] : slowdown.measured->pairs) ratios.push_back(processor_ns(head) / processor_ns(base));
  // The script takes no longer if the scenario is tiny, or runs for a fixed time. A line whose share of the samples
  // clearly grew then explains the slowdown.
  constexpr double smallest_visible_ratio = 1.02;
  return std::min(std::max(stats::median(ratios), smallest_visible_ratio), own_ratio);
}

double script_profile_s(const std::vector<Slowdown>& slowdowns) {
  constexpr double margin = 2;  // Profilers add time, and the suspects need some, too.
  double longest_s = 0;
  for (const Slowdown& slowdown : slowdowns) {
    const Task& task = slowdown.measured->task;
    if (is_slowdown_of_script(slowdown))
      longest_s = std::max(longest_s, margin * (task.base_arm->listing.start_s + task.head_arm->listing.start_s));
  }
  return longest_s;
}

}  // namespace harness
