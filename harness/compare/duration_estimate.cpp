#include "harness/compare/duration_estimate.h"

#include <algorithm>
#include <deque>
#include <vector>

#include "harness/compare/long_runs.h"
#include "harness/compare/observations.h"
#include "harness/pairing/time_left.h"

namespace harness {
namespace {

// The long pair is counted separately.
double likely_pairs(const BenchmarkState& state, const SessionRule& rule) {
  const Task& task = state.measured.task;
  const std::size_t fewest = ends_if_pairs_agree(state, rule) ? gate::thresholds.agreeing_pairs : SIZE_MAX;
  return std::max(state.usual_pairs, double(std::min(fewest, first_look_of(task)))) -
         (state.needs_long_run && task.is_plain ? 1 : 0);
}

}  // namespace

bool can_estimate_duration(std::span<const BenchmarkState> states) {
  return std::ranges::all_of(states, [](const BenchmarkState& state) {
    return state.is_control || !state.usual_task || !state.measured.pairs.empty() || !state.measured.failure.empty();
  });
}

double estimated_duration_s(std::span<const BenchmarkState> states, double background_share, const SessionRule& rule) {
  std::deque<PairedTask> long_pairs;  // `all` points into these
  std::vector<RemainingWork> all;
  const auto add = [&](const PairedTask& task, double total_pairs) {
    RemainingWork& work =
        all.emplace_back(remaining_work(task, std::max(0.0, total_pairs - double(task.pairs.size()))));
    // A duration that was measured already includes the other programs, but that of planned batches doesn't.
    if (task.pairs.empty()) work.launch_s += 2 * task.task.measured_s * background_share;
  };
  for (const BenchmarkState& state : states) {
    if (!state.measured.failure.empty()) continue;
    add(state.measured, likely_pairs(state, rule));
    if (state.needs_long_run && state.long_pairs.pairs.empty())
      add(long_pairs.emplace_back(planned_long_pairs(state)), 1);
  }
  return time_left(all, true);
}

}  // namespace harness
