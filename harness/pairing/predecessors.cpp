#include "harness/pairing/predecessors.h"

#include <algorithm>
#include <map>
#include <mutex>
#include <tuple>

#include "harness/model/warm_up.h"
#include "harness/process/adapter.h"

namespace harness {
namespace {

constexpr double suspicious_ratio = 4, confirming_ratio = 3;
constexpr double suspicious_ratio_with_jit = 100;  // A listing times code that isn't compiled yet.
constexpr double empty_operation_s = 5e-9;         // A loop around one call takes no longer.
constexpr double brief_run_s = 0.001, max_brief_suite_s = 3;
constexpr std::size_t max_predecessors = 50;

using Times = std::map<std::string, double>;  // one operation's seconds, by the suite's name for the benchmark
using SuiteKey = std::tuple<std::string, std::string, std::vector<std::string>>;

// Trials and pairs ask about the same benchmarks, from several threads.
struct PredecessorAnswers {
  std::mutex mutex;
  std::map<std::pair<SuiteKey, std::string>, Times> whole_suites;  // by suite and isolated part
  std::map<std::pair<SuiteKey, std::string>, bool> needs;
} predecessor_answers;

SuiteKey key_of_suite(const Arm& arm) { return {arm.suite.name, arm.suite.folder, arm.suite.command}; }

double operation_time_s(const Launch& launch) {
  const bool has_time = launch.failure.empty() && !launch.samples.empty() &&
                        launch.samples[0].series.kind == MetricKind::time && !launch.samples[0].values.empty();
  return has_time ? launch.samples[0].values.back() : 0;
}

bool has_jit(const Arm& arm) { return warm_up_per_benchmark_s(arm.listing.lane) > 0; }

// Vitest gives each file a worker of its own, and has no fixed order of files. Python's files share their process.
std::string isolated_part_of(const Arm& arm, const Benchmark& benchmark) {
  const bool has_parts = has_jit(arm) && arm.suite.kind != SuiteKind::benchmark && adapter_of(arm.suite.kind).part_of;
  return has_parts ? adapter_of(arm.suite.kind).part_of(benchmark.suite_name) : "";
}

// Returns the benchmarks that share their state with this one, which is among them.
std::vector<Benchmark> benchmarks_sharing_state(const Arm& arm, const Benchmark& benchmark) {
  std::vector<Benchmark> all = arm.listing.benchmarks;
  const std::string part = isolated_part_of(arm, benchmark);
  std::erase_if(all, [&](const Benchmark& other) { return isolated_part_of(arm, other) != part; });
  return all;
}

// Returns the nearest earlier benchmarks, followed by this one.
std::vector<Benchmark> benchmarks_up_to(const Arm& arm, const Benchmark& benchmark, std::size_t most) {
  const std::vector<Benchmark> all = benchmarks_sharing_state(arm, benchmark);
  const auto found = std::ranges::find(all, benchmark.suite_name, &Benchmark::suite_name);
  if (found == all.end()) return {benchmark};
  return {found - std::min(found - all.begin(), std::ptrdiff_t(most)), found + 1};
}

Times run_briefly(const Arm& arm, std::vector<Benchmark> benchmarks, double limit_s) {
  LaunchRequest request;
  request.benchmarks = benchmarks;
  request.lane_arguments = arm.lane_arguments;
  request.min_time_s = brief_run_s;
  const PreparedLaunch prepared(arm.suite, arm.listing, std::move(request));
  Limits limits = prepared.limits();
  limits.seconds = limit_s;
  const std::vector<Launch> launches = prepared.finish_each(run(prepared.command(), limits));
  Times times;
  for (std::size_t i = 0; i < launches.size(); ++i) times[benchmarks[i].suite_name] = operation_time_s(launches[i]);
  return times;
}

// Runs the suite, or its isolated part, only once, for all of its benchmarks. Returns 0 if that failed.
double time_in_whole_suite_s(const Arm& arm, const Benchmark& benchmark, double limit_s) {
  const auto [entry, is_new] =
      predecessor_answers.whole_suites.try_emplace({key_of_suite(arm), isolated_part_of(arm, benchmark)});
  if (is_new) entry->second = run_briefly(arm, benchmarks_sharing_state(arm, benchmark), limit_s);
  return entry->second[benchmark.suite_name];
}

}  // namespace

bool needs_predecessors(const Arm& arm, const Benchmark& benchmark, double operation_s) {
  const Listing& listing = arm.listing;
  const bool can_run_together = listing.takes_several && !listing.measures_all && !is_whole_program(arm.suite.kind);
  if (operation_s <= 0 || !can_run_together || listing.benchmarks.at(0).suite_name == benchmark.suite_name)
    return false;
  const std::lock_guard lock(predecessor_answers.mutex);
  // Some tools list their benchmarks without running them. Their suite is only run for a benchmark that looks empty.
  const double in_suite_s = benchmark.about_s > 0 || operation_s > empty_operation_s
                                ? benchmark.about_s
                                : time_in_whole_suite_s(arm, benchmark, max_brief_suite_s);
  if ((has_jit(arm) ? suspicious_ratio_with_jit : suspicious_ratio) * operation_s > in_suite_s) return false;
  if (benchmarks_up_to(arm, benchmark, 1).size() == 1) return false;
  if (has_jit(arm) && benchmark.about_s > 0) {
    // Compiling can speed up any tiny benchmark that much. One warm run clears them all, and saves two processes each.
    const double warm_s = time_in_whole_suite_s(arm, benchmark, arm.suite.limit_s);
    if (warm_s > 0 && warm_s < confirming_ratio * operation_s) return false;
  }
  const auto [entry, is_new] = predecessor_answers.needs.try_emplace({key_of_suite(arm), benchmark.suite_name}, false);
  if (!is_new) return entry->second;
  // A brief run may also be slower because it's cold, or includes a setup. Then it's just as slow alone.
  const auto brief_s = [&](std::size_t predecessors) {
    return run_briefly(arm, benchmarks_up_to(arm, benchmark, predecessors), arm.suite.limit_s)[benchmark.suite_name];
  };
  const double alone_s = brief_s(0);
  if (alone_s <= 0 || confirming_ratio * alone_s >= in_suite_s) return false;
  // One brief run may be slow by accident, and a wrong answer would multiply the cost of every pair.
  constexpr int confirming_runs = 2;
  for (int i = 0; i < confirming_runs; ++i) {
    if (confirming_ratio * alone_s >= brief_s(max_predecessors)) return false;
  }
  return entry->second = true;
}

bool needs_predecessors(const Arm& arm, const Benchmark& benchmark, const Launch& launch) {
  return needs_predecessors(arm, benchmark, operation_time_s(launch));
}

bool is_known_to_need_predecessors(const Task& task) {
  const std::lock_guard lock(predecessor_answers.mutex);
  const auto is_known = [](const Arm* arm, const Benchmark& benchmark) {
    if (arm == nullptr) return false;
    const auto found = predecessor_answers.needs.find({key_of_suite(*arm), benchmark.suite_name});
    return found != predecessor_answers.needs.end() && found->second;
  };
  return is_known(task.base_arm, task.base) || is_known(task.head_arm, task.head);
}

std::vector<Task> with_predecessors(const Task& task) {
  // Two versions share the core, and the estimate is rough.
  constexpr double runs_in_limit = 6;
  const double fitting = task.base_arm->suite.limit_s / runs_in_limit / std::max(task.measured_s, brief_run_s);
  const std::size_t most = std::clamp(std::size_t(fitting), std::size_t{1}, max_predecessors);
  std::vector<Benchmark> earlier = benchmarks_up_to(*task.base_arm, task.base, most);
  earlier.pop_back();
  const std::vector<Benchmark>& in_head = task.head_arm->listing.benchmarks;
  std::vector<Task> tasks;
  for (const Benchmark& benchmark : earlier) {
    const auto counterpart = std::ranges::find(in_head, benchmark.suite_name, &Benchmark::suite_name);
    if (counterpart == in_head.end()) continue;
    Task& predecessor = tasks.emplace_back(task);
    predecessor.base.suite_name = predecessor.head.suite_name = benchmark.suite_name;
  }
  tasks.push_back(task);
  return tasks;
}

}  // namespace harness
