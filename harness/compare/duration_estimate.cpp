#include "harness/compare/duration_estimate.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <vector>

#include "harness/pairing/groups.h"
#include "harness/pairing/time_left.h"

namespace harness {
namespace {

// Returns the time that the two processes of a pair spend outside of their batches.
double pair_overhead_s(const PairedTask& task) { return task.pair_s * double(task.cores) - 2 * task.task.measured_s; }

// Returns the time per pair that each benchmark saves if it was calibrated alone, but is measured in a group. The
// smallest overhead in the group is attributed to the process, for example to compiling a JavaScript tool's own code.
std::map<const BenchmarkState*, double> savings_from_grouping(std::span<const BenchmarkState> states) {
  constexpr double min_process_overhead_s = 0.2;  // A smaller one is mostly the calibration's own batch.
  std::vector<const BenchmarkState*> regrouped;
  for (const BenchmarkState& state : states) {
    if (state.usual_task && state.measured.together == 1 && state.measured.pairs.empty()) regrouped.push_back(&state);
  }
  std::map<const BenchmarkState*, double> savings;
  for (const std::vector<std::size_t>& group :
       groups_of(regrouped, [](const BenchmarkState* each) -> const Task& { return each->measured.task; })) {
    double overhead_s = pair_overhead_s(regrouped[group[0]]->measured);
    for (const std::size_t i : group) overhead_s = std::min(overhead_s, pair_overhead_s(regrouped[i]->measured));
    if (overhead_s < min_process_overhead_s) continue;
    for (const std::size_t i : group) savings[regrouped[i]] = overhead_s * (1 - 1 / double(group.size()));
  }
  return savings;
}

// Without a history, this expects the second look, because one outlier among the first pairs is common.
double likely_pairs(const BenchmarkState& state) {
  const Task& task = state.measured.task;
  const bool is_unknown = state.usual_pairs == 0 && !task.seen && !state.is_control;
  return is_unknown ? double(gate::looks[1].pairs) : std::max(state.usual_pairs, double(first_look_of(task)));
}

}  // namespace

double estimated_duration_s(std::span<const BenchmarkState> states, double background_share) {
  std::map<const BenchmarkState*, double> savings = savings_from_grouping(states);
  std::vector<RemainingWork> all;
  const auto add = [&](const PairedTask& task, double pairs, double saved_s) {
    // The calibration's own duration already includes the other programs, but the planned batches don't.
    all.emplace_back(remaining_work(task, pairs)).launch_s += 2 * task.task.measured_s * background_share - saved_s;
  };
  for (const BenchmarkState& state : states) {
    add(state.measured, std::max(0.0, likely_pairs(state) - double(state.measured.pairs.size())), savings[&state]);
    if (state.needs_long_run) add(state.long_pairs, 1, 0);
  }
  return time_left(all, true);
}

}  // namespace harness
