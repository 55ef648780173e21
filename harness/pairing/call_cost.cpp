#include "harness/pairing/call_cost.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "harness/pairing/alignment_parts.h"
#include "harness/pairing/groups.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/stats/summary.h"

namespace harness {
namespace {

// A busy machine and a tool's search for its iterations can make a process take several times as long as it measures.
constexpr double min_real_to_timed_ratio = 8;

// Describes one version's run of a benchmark.
struct RunCost {
  double calls, timed_call_s;
  double real_s;   // the time of the whole process, on a core of its own
  double asked_s;  // the time that the tool was asked for
};

RunCost run_cost_of(const Task& task, const Launch& launch) {
  const auto is_primary_time = [](const Sample& sample) {
    return sample.series.primary && sample.series.metric == "time";
  };
  const auto found = std::ranges::find_if(launch.samples, is_primary_time);
  const Sample& times = found != launch.samples.end() ? *found : launch.samples.at(0);
  const double sharing = launch.pairing == Pairing::twin || launch.pairing == Pairing::lockstep ? 2 : 1;
  return {.calls = std::max(1.0, double(times.iterations) * double(times.values.size())),
          .timed_call_s = stats::median(times.values),
          .real_s = 1e-9 * double(launch.elapsed_ns) / sharing,
          .asked_s = task.min_time_s * double(task.batches)};
}

// Such a tool ends a run when its time is over, so the time that it didn't measure went into the calls' setup. That
// holds however slow the process is to start, unless the benchmark has fixed its calls and ended early.
double untimed_within_asked_time_s(const Task& task, const RunCost& run) {
  constexpr double min_asked_to_timed_ratio = 3;
  const double whole_s = std::min(run.asked_s, run.real_s) / run.calls;
  if (whole_s < min_asked_to_timed_ratio * run.timed_call_s) return 0;
  // Some tools go on beyond that time until they have enough samples.
  const bool may_overrun = !measures_as_long_as_asked(task.base_arm->suite.kind);
  const double overrun_call_s = may_overrun ? (run.real_s - start_s(task)) / run.calls : 0;
  return std::max(whole_s, overrun_call_s) - run.timed_call_s;
}

// The difference between two runs leaves out the start and any one-time setup. A longer search may repeat such a setup
// once more, but that doesn't double the process's time.
double untimed_by_difference_s(const RunCost& shorter, const RunCost& longer) {
  if (longer.calls < 2 * shorter.calls || longer.real_s < 2 * shorter.real_s) return 0;
  const double whole_s = (longer.real_s - shorter.real_s) / (longer.calls - shorter.calls);
  return whole_s >= min_real_to_timed_ratio * longer.timed_call_s ? whole_s - longer.timed_call_s : 0;
}

CallCost call_cost_of(const PairedTask& measured, const PairedTask& long_pairs, std::size_t side) {
  std::vector<RunCost> runs;
  std::vector<double> times_s;
  // The first long pair may also be among the others. It's listed first, so that it wins the tie with its own length.
  for (const auto& pair : long_pairs.pairs) runs.push_back(run_cost_of(long_pairs.task, pair[side]));
  for (const auto& pair : measured.pairs)
    times_s.push_back(runs.emplace_back(run_cost_of(measured.task, pair[side])).timed_call_s);
  const RunCost shortest = std::ranges::min(runs, {}, &RunCost::calls);
  const RunCost longest = std::ranges::max(runs, {}, &RunCost::calls);
  const SuiteKind kind = measured.task.base_arm->suite.kind;
  CallCost cost{.timed_s = stats::median(times_s), .tool_counts_untimed = counts_untimed_setup(kind)};
  if (!(cost.timed_s > 0) || measured.task.operation_s <= 0) return cost;  // The figure isn't the time of a call.
  if (cost.tool_counts_untimed) {
    cost.untimed_s = untimed_within_asked_time_s(measured.task, longest);
  } else if (kind == SuiteKind::benchmark) {
    cost.untimed_s = std::max(measured.task.call_cost.untimed_s, untimed_by_difference_s(shortest, longest));
  }
  return cost;
}

// Google Benchmark calls the whole function in each step of its search, with up to ten times as many iterations.
double probe_paused_time_s(Task task, const RunCost& run, Launcher& launcher, Random& random) {
  constexpr double min_probe_s = 0.3, max_search_steps = 10, search_factor = 1.3, one_call_s = 1e-6;
  const double start_s = task.base_arm->listing.start_s, working_s = run.real_s - start_s;
  const double timed_s = run.calls * run.timed_call_s;
  if (working_s < min_probe_s || working_s < min_real_to_timed_ratio * timed_s) return 0;
  task.iterations = 0;
  task.batches = 1;
  const auto probe = [&](double seconds) {
    task.min_time_s = std::max(seconds, one_call_s);
    const Launch launch = launcher.alone(task, -1, random, {});
    return launch.failure.empty() ? std::optional(run_cost_of(task, launch)) : std::nullopt;
  };
  const std::optional<RunCost> single = probe(one_call_s);
  if (!single) return 0;
  const double longest_setups_s = max_search_steps * (single->real_s - start_s);
  if (longest_setups_s >= working_s) return 0;
  const double probe_s = std::max({min_probe_s, longest_setups_s, 2 * start_s});
  const std::optional<RunCost> several = probe(timed_s * probe_s / working_s);
  if (!several) return 0;
  return untimed_by_difference_s(*single, *several) / search_factor;
}

}  // namespace

CallCosts estimate_call_costs(const PairedTask& measured, const PairedTask& long_pairs) {
  if (measured.pairs.empty()) return {measured.task.call_cost, measured.task.call_cost};
  return {call_cost_of(measured, long_pairs, 0), call_cost_of(measured, long_pairs, 1)};
}

CallCost probe_call_cost(const Task& task, const Launch& launch, Launcher& launcher, Random& random) {
  const Arm& arm = *task.base_arm;
  const RunCost run = run_cost_of(task, launch);
  CallCost cost{.timed_s = run.timed_call_s, .tool_counts_untimed = counts_untimed_setup(arm.suite.kind)};
  if (!(cost.timed_s > 0)) return cost;
  if (cost.tool_counts_untimed) {
    cost.untimed_s = untimed_within_asked_time_s(task, run);
  } else if (arm.suite.kind == SuiteKind::benchmark && !arm.listing.declared) {
    cost.untimed_s = probe_paused_time_s(task, run, launcher, random);
  }
  return cost;
}

double affordable_run_s(const Task& task, double fraction_of_limit) {
  return fraction_of_limit * task.base_arm->suite.limit_s / overrun_factor(task.call_cost);
}

// The processes' own durations count, because a pair's cost may also include linking a layout.
double affordable_run_s(const PairedTask& measured, double fraction_of_limit) {
  constexpr double significant_slowdown = 20;  // A smaller one may just be caused by a busy machine.
  const Task& task = measured.task;
  const double known_s = affordable_run_s(task, fraction_of_limit);
  if (!measures_as_long_as_asked(task.base_arm->suite.kind) || task.measured_s <= 0 || measured.pairs.empty())
    return known_s;
  const auto& [base, head] = measured.pairs.back();
  const double sharing = task.pairing == Pairing::alternate ? 1 : 2;
  const double launch_s = 1e-9 * double(std::max(base.elapsed_ns, head.elapsed_ns)) / sharing;
  const double one_time_setup_s = overrun_factor(task.call_cost) > 1 ? 0 : task.prepared_s;
  const double fixed_s = (start_s(task) / double(measured.together) + one_time_setup_s) * double(task.parts);
  const double slowdown = (launch_s - fixed_s) / task.measured_s;
  if (slowdown < significant_slowdown) return known_s;
  return std::min(known_s, fraction_of_limit * task.base_arm->suite.limit_s / slowdown);
}

double stretched_run_s(const Task& task, double seconds) {
  constexpr double max_stretch = 10;
  const CallCost& cost = task.call_cost;
  return cost.untimed_s > 0 ? seconds * std::min(max_stretch, whole_call_s(cost) / cost.timed_s) : seconds;
}

}  // namespace harness
