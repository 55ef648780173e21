#include "harness/pairing/allocation_round.h"

#include <algorithm>
#include <cmath>
#include <memory>
#include <string>
#include <utility>

#include "harness/pairing/batch_length.h"
#include "harness/pairing/equal_calls.h"
#include "harness/pairing/exclusive_runs.h"
#include "harness/process/language.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

using RoundResults = std::vector<std::array<CountedAllocations, 2>>;

constexpr double longer_run_factor = 4;

std::int64_t operations_to_count(const Task& task, double retention_s) {
  if (retention_s > 0) return std::llround(std::clamp(retention_s / std::max(task.operation_s, 1e-9), 2.0, 2e9));
  const double target_s = stretched_run_s(task, 0.002);
  const double max_operations = task.iterations > 0 ? 1e6 : 1e4;  // Native suites can run more, revealing rarer calls.
  return task.operation_s > 0 ? std::llround(std::clamp(target_s / task.operation_s, 1.0, max_operations)) : 1;
}

// Builds the command for one version's process, and reads its counts afterwards.
class CountingProcess {
 public:
  CountingProcess(const AllocationRound& round, bool is_head, double length_factor)
      : arm_(is_head ? *round.tasks[0]->head_arm : *round.tasks[0]->base_arm),
        counter_(*allocation_counter_of(arm_.suite.kind)),
        job_(job_of(round, is_head)),
        launch_(arm_.suite, arm_.listing, request_of(round, is_head, length_factor)) {}

  // Returns why the suite can't be counted, or "". `other` is the process that runs at the same time, if any.
  std::string prepare(const AllocationRound& round, const CountingProcess* other) {
    if (other != nullptr) launch_.run_beside(other->launch_);
    command_ = launch_.command();
    command_.added.erase("SWARMPERF_BESIDE");  // the two processes needn't wait for each other
    command_.cores = fits_one_core(*round.tasks[0]) ? round.cores : std::vector<int>();
    if (round.retention_s > 0) command_.added["SWARMPERF_RETENTION_S"] = std::to_string(round.retention_s);
    return counter_.prepare(job_, command_);
  }
  const Command& command() const { return command_; }
  Limits limits() const {
    constexpr double max_slowdown = 10;  // Counters and collections make a run longer.
    Limits limits = launch_.limits();
    limits.seconds += max_slowdown * job_.retention_s * double(job_.benchmarks.size());
    return limits;
  }

  std::vector<CountedAllocations> finish(const Outcome& outcome) {
    job_.output = outcome.output;
    std::vector<Launch> launches = launch_.finish_each(outcome);
    const auto failed = std::ranges::find_if(launches, [](const Launch& one) { return !one.failure.empty(); });
    const std::vector<AllocationCount> counts =
        failed == launches.end() ? counter_.read(job_, command_, launches)
                                 : std::vector(launches.size(), AllocationCount::none_because(
                                                                    AllocationCount::Problem::failed, failed->failure));
    std::vector<CountedAllocations> results;
    for (std::size_t i = 0; i < launches.size(); ++i) {
      launches[i].samples.clear();
      results.push_back({std::move(launches[i]), counts.at(i)});
    }
    return results;
  }

 private:
  CountingJob job_of(const AllocationRound& round, bool is_head) const {
    CountingJob job{arm_.suite, arm_.listing, {}, {}, round.finds_functions, folder_.path, "", round.retention_s};
    for (const Task* task : round.tasks) {
      job.benchmarks.push_back(is_head ? task->head : task->base);
      job.operations.push_back(operations_to_count(*task, round.retention_s));
    }
    return job;
  }

  LaunchRequest request_of(const AllocationRound& round, bool is_head, double length_factor) const {
    const Task& task = *round.tasks[0];
    LaunchRequest request;
    request.benchmarks = job_.benchmarks;
    request.lane_arguments = arm_.lane_arguments;
    // Several batches are easier to recognise among the clock readings, but slow batches aren't worth repeating.
    constexpr double slow_batch_s = 0.01;
    request.batches = round.tasks.size() == 1 && task.prepared_s + task.operation_s > slow_batch_s ? 1 : 3;
    const double overrun = overrun_factor(task.call_cost), asked_retention_s = round.retention_s / overrun;
    const double asked_s = overrun > 1 ? stretched_run_s(task, counter_.seconds) / overrun : counter_.seconds;
    request.min_time_s = length_factor * asked_s / double(request.batches);
    if (task.iterations > 0) request.iterations = job_.operations[0];
    if (round.retention_s > 0) {
      // A suite that keeps its state repeats one batch as a warm-up, so its batches should be short.
      constexpr std::int64_t short_batches = 16;
      request.batches = arm_.listing.fixed_iterations && request.iterations >= 2 * short_batches ? short_batches : 1;
      request.is_plain =
          tool_of(arm_.suite.kind).is_test_framework;  // Catch2's other runs have a limit on their samples.
      request.iterations /= request.batches;
      if (language_of(arm_.suite.kind).is_linked) request.min_time_s = min_time_for(arm_.suite, asked_retention_s);
    }
    request.told_by_time = task.iterations > 0 && !arm_.listing.fixed_iterations;
    if (task.pairing == Pairing::twin) request.core = 0;  // selects the clock and the settings of the timed pairs
    // Google Benchmark would cut a batch short if its clock included the time spent waiting for the CPU.
    request.compares_clocks = task.pairing == Pairing::twin && arm_.suite.kind == SuiteKind::benchmark;
    request.same_seed = round.seed;
    request.is_head = is_head;
    // Hooks have the job's operations, which are equal already.
    if (round.retention_s > 0 && counter_.chooses_operations && language_of(arm_.suite.kind).is_linked &&
        round.tasks.size() == 1) {
      ask_for_equal_calls(task, asked_retention_s, 1, request);
      // Without its search for the iterations, Google Benchmark would have no warm-up.
      if (task.equal_calls && request.told_by_time && arm_.suite.kind == SuiteKind::benchmark) request.batches = 2;
    }
    return request;
  }

  const TemporaryFolder folder_;
  const Arm& arm_;
  const AllocationCounter& counter_;
  CountingJob job_;
  PreparedLaunch launch_;
  Command command_;
};

// Runs the versions in `sides` concurrently, and fills in their results. If either can't be counted, nothing is
// started.
void count_sides(const AllocationRound& round, const std::vector<bool>& sides, double length_factor,
                 RoundResults& results) {
  std::vector<std::unique_ptr<CountingProcess>> processes;
  processes.reserve(sides.size());
  for (const bool is_head : sides)
    processes.push_back(std::make_unique<CountingProcess>(round, is_head, length_factor));
  std::vector<Command> commands;
  std::vector<Limits> limits;
  for (std::size_t i = 0; i < sides.size(); ++i) {
    const std::string why = processes[i]->prepare(round, sides.size() > 1 ? processes[1 - i].get() : nullptr);
    if (!why.empty()) {
      for (auto& pair : results)
        pair[sides[i] ? 1 : 0].count = AllocationCount::none_because(AllocationCount::Problem::failed, why);
      continue;  // go on, to find out whether the other version has the same problem
    }
    commands.push_back(processes[i]->command());
    limits.push_back(processes[i]->limits());
  }
  if (commands.size() < sides.size()) return;
  const std::vector<Outcome> outcomes = run_all(commands, limits);
  for (std::size_t i = 0; i < sides.size(); ++i) {
    std::vector<CountedAllocations> counted = processes[i]->finish(outcomes[i]);
    for (std::size_t task = 0; task < results.size(); ++task)
      results[task][sides[i] ? 1 : 0] = std::move(counted[task]);
  }
}

RoundResults count_both_sides(const AllocationRound& round, double length_factor) {
  RoundResults results(round.tasks.size());
  const Task& first = *round.tasks[0];
  if (first.pairing == Pairing::twin && !needs_exclusive_run(first)) {
    count_sides(round, {false, true}, length_factor, results);
    if (std::ranges::none_of(results[0], has_collided, &CountedAllocations::launch)) return results;
  }
  for (const bool is_head : {false, true}) count_sides(round, {is_head}, length_factor, results);
  return results;
}

bool has_count_problem(const std::array<CountedAllocations, 2>& pair) {
  return std::ranges::any_of(pair, [](const auto& one) { return one.count.problem != AllocationCount::Problem::none; });
}

}  // namespace

bool chooses_operations(const Task& task) {
  return task.iterations == 0 && allocation_counter_of(task.base_arm->suite.kind)->chooses_operations;
}

AllocationCount without_fixed_costs(const AllocationCount& shorter, AllocationCount longer) {
  const double extra_operations = longer.operations - shorter.operations;
  if (extra_operations < 0) return shorter;
  if (extra_operations < 0.5 * shorter.operations) return longer;
  const auto slope = [&](double short_value, double long_value) {
    return std::max(0.0, (long_value * longer.operations - short_value * shorter.operations) / extra_operations);
  };
  if (shorter.calls && longer.calls) longer.calls = slope(*shorter.calls, *longer.calls);
  longer.bytes = slope(shorter.bytes, longer.bytes);
  return longer;
}

void launch_allocation_round(AllocationRound& round) {
  round.results = count_both_sides(round, 1);
  if (!round.excludes_fixed_costs || !chooses_operations(*round.tasks[0])) return;
  if (std::ranges::all_of(round.results, has_count_problem)) return;
  RoundResults longer = count_both_sides(round, longer_run_factor);
  for (std::size_t task = 0; task < longer.size(); ++task) {
    if (has_count_problem(round.results[task])) continue;
    for (std::size_t side = 0; side < 2 && !has_count_problem(longer[task]); ++side) {
      AllocationCount& count = longer[task][side].count;
      count = without_fixed_costs(round.results[task][side].count, count);
    }
    round.results[task] = std::move(longer[task]);
  }
}

}  // namespace harness
