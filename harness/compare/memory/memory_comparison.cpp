#include "harness/compare/memory/memory_comparison.h"

#include <optional>

#include "harness/compare/times/paired_state.h"
#include "harness/config/module_sizes.h"
#include "harness/gate/peak_memory.h"

namespace harness {

bool is_program(const Task& task) {
  const auto has_peak = [](SuiteKind kind) { return kind == SuiteKind::command || kind == SuiteKind::server; };
  return has_peak(task.base_arm->suite.kind) && has_peak(task.head_arm->suite.kind);
}

std::vector<gate::Evidence> judge_memory(std::span<const TimeState> states, const Policy& policy) {
  std::vector<gate::Contrast> all;
  for (const TimeState& state : states) {
    if (!state.measured.failure.empty() || is_size_suite(state.measured.task.head_arm->suite)) continue;
    gate::Contrast peaks;
    for (const auto& [base, head] : state.measured.pairs) {
      const std::optional<Sample> base_peak = gate::peak_of(base), head_peak = gate::peak_of(head);
      if (!base_peak || !head_peak) continue;
      peaks.base.push_back(base_peak->values[0]);
      peaks.head.push_back(head_peak->values[0]);
      peaks.series = head_peak->series;
    }
    if (!peaks.base.empty()) all.push_back(std::move(peaks));
  }
  return gate::judge_peaks(std::move(all), policy);
}

}  // namespace harness
