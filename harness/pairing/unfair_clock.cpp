#include "harness/pairing/unfair_clock.h"

#include <vector>

#include "harness/process/scripts/script_suite.h"
#include "harness/stats/summary.h"

namespace harness {

bool separate_if_clock_is_unfair(std::span<PairedTask* const> group, std::span<const std::array<Launch, 2>> pairs) {
  // With such a clock, times are twice as long as in the listing, which ran alone. A false alarm only costs precision.
  constexpr double suspicious_ratio = 1.5;
  const Task& first = group[0]->task;
  if (first.base_arm == nullptr || first.base_arm->suite.kind != SuiteKind::metric ||
      pairs[0][0].pairing != Pairing::twin)
    return false;
  if (first.turns_for == NoSharingReason::other_clock) return true;  // This pair had begun before that was known.
  std::vector<double> ratios;
  for (std::size_t i = 0; i < group.size(); ++i) {
    if (!group[i]->pairs.empty()) return false;
    for (const bool is_head : {false, true}) {
      const Benchmark& listed = is_head ? group[i]->task.head : group[i]->task.base;
      const Launch& launch = pairs[i][is_head];
      if (listed.about_s <= 0 || !launch.failure.empty()) continue;
      ratios.push_back(seconds_of_figure(listed.metrics.at(0), primary_sample(launch).values.at(0)) / listed.about_s);
    }
  }
  if (ratios.empty() || stats::median(ratios) < suspicious_ratio) return false;
  for (PairedTask* task : group) {
    task->task.turns_for = NoSharingReason::other_clock;
    task->task.pairing = Pairing::alternate;
  }
  return true;
}

}  // namespace harness
