#include "harness/pairing/equal_calls.h"

#include <algorithm>
#include <cmath>

#include "harness/pairing/batch_length.h"

namespace harness {

std::optional<EqualCalls> plan_equal_calls(const PairedTask& measured, const CallCosts& costs, Launcher& launcher) {
  const Task& task = measured.task;
  if (measured.pairs.empty() || task.iterations > 0 || has_fixed_iterations(task.base)) return std::nullopt;
  const double base_s = filled_by_call_s(costs[0]), head_s = filled_by_call_s(costs[1]);
  if (!(base_s > 0 && head_s > 0)) return std::nullopt;
  // An adapter gets both a number and a time, and passes on what its tool takes.
  const auto takes_number = [&](const Arm* arm) {
    return arm->suite.kind != SuiteKind::benchmark || (!arm->listing.declared && launcher.takes_iterations(*arm));
  };
  return EqualCalls{base_s, head_s / base_s, takes_number(task.base_arm) && takes_number(task.head_arm)};
}

bool has_equal_calls(const PairedTask& measured, const CallCosts& costs) {
  constexpr double max_speed_difference = 0.01;
  const auto is_equal = [](const std::array<Launch, 2>& pair) {
    return primary_sample(pair[0]).iterations == primary_sample(pair[1]).iterations;
  };
  return std::ranges::all_of(measured.pairs, is_equal) ||
         std::abs(filled_by_call_s(costs[1]) / filled_by_call_s(costs[0]) - 1) <= max_speed_difference;
}

void ask_for_equal_calls(const Task& task, double seconds, double max_ratio, LaunchRequest& request) {
  if (!task.equal_calls) return;
  constexpr double max_calls = 1e9;  // Go and Google Benchmark stop there, too.
  const auto [base_call_s, time_ratio, takes_number] = *task.equal_calls;
  const double shortening = std::min(1.0, max_ratio / time_ratio);
  request.own_length_limit_s = 0;
  request.min_time_s *= shortening * (request.is_head ? time_ratio : 1);
  if (!takes_number) return;
  request.iterations = std::llround(std::clamp(shortening * seconds / base_call_s, 1.0, max_calls));
  request.told_by_time = true;
  request.warms_up = false;  // A warm-up is a time, so its calls would differ.
}

}  // namespace harness
