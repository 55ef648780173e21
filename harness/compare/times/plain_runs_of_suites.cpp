#include "harness/compare/times/plain_runs_of_suites.h"

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "harness/pairing/groups.h"
#include "harness/pairing/plain_pair.h"
#include "harness/pairing/real_time_fallback.h"
#include "harness/process/adapter.h"

namespace harness {
namespace {

// One argument names all benchmarks of a process, and Linux limits it to 128 KiB.
constexpr std::size_t max_benchmarks_in_process = 500, max_name_bytes_in_process = 50'000;

// Versions that run side by side share the memory's bandwidth and the last cache, so a short suite runs alone.
constexpr double min_side_by_side_s = 3;

using ListedName = std::pair<const Arm*, std::string>;
ListedName listed_name_of(const Task& task) { return {task.base_arm, task.base.suite_name}; }

// Returns the tasks of each process, in the order in which the old version lists them.
std::vector<std::vector<const Task*>> tasks_by_process(std::span<const Task> selected) {
  std::map<ListedName, const Task*> tasks;
  std::vector<const Arm*> arms;
  for (const Task& task : selected) {
    if (!gets_plain_pair(task) || has_failed_in_listing(task.base) || has_failed_in_listing(task.head)) continue;
    tasks.emplace(listed_name_of(task), &task);
    if (std::ranges::count(arms, task.base_arm) == 0) arms.push_back(task.base_arm);
  }
  std::vector<std::vector<const Task*>> processes;
  struct Filling {
    std::size_t process = 0, name_bytes = 0;
  };
  std::map<std::tuple<const Arm*, const Arm*, std::string>, Filling> latest;
  for (const Arm* arm : arms) {
    for (const Benchmark& benchmark : arm->listing.benchmarks) {
      const auto found = tasks.find({arm, benchmark.suite_name});
      if (found == tasks.end()) continue;
      const auto [entry, is_new] = latest.try_emplace({arm, found->second->head_arm, process_of(*arm, benchmark)});
      Filling& filling = entry->second;
      const bool is_full = !is_new && !arm->listing.measures_all &&
                           (processes[filling.process].size() >= max_benchmarks_in_process ||
                            filling.name_bytes >= max_name_bytes_in_process);
      if (is_new || is_full) {
        filling = {processes.size(), 0};
        processes.emplace_back();
      }
      processes[filling.process].push_back(found->second);
      filling.name_bytes += benchmark.suite_name.size();
    }
  }
  return processes;
}

double seconds_in_process(const Task& task) {
  if (is_whole_program(task.base_arm->suite.kind) || task.base_arm->listing.measures_all) return 0;
  return std::max({usual_plain_run_s(*task.base_arm), task.operation_s, task.base.about_s}) + task.prepared_s;
}

}  // namespace

std::vector<PlainRun> plain_runs_of(const PairedResults& results, PlainPairScope scope, std::size_t cores) {
  std::map<ListedName, std::size_t> states;
  for (std::size_t i = 0; i < results.states.size(); ++i)
    states.emplace(listed_name_of(results.states[i].measured.task), i);
  std::map<ListedName, bool> can_reach_change;
  for (const SkippedTask& skipped : scope.skipped)
    can_reach_change.emplace(listed_name_of(skipped.task), skipped.can_reach_change);
  const auto has_not_run = [&](const Task& task) {
    return std::ranges::any_of(results.uncalibrated, [&](const gate::Evidence& row) {
      return row.contrast.series.benchmark == task.base.name;
    });
  };

  std::vector<PlainRun> runs;
  for (const std::vector<const Task*>& tasks : tasks_by_process(scope.selected)) {
    PlainRun run;
    double spent_s = start_s(*tasks[0]);
    bool is_needed = false;
    for (const Task* listed : tasks) {
      const auto found = states.find(listed_name_of(*listed));
      const TimeState* const state = found == states.end() ? nullptr : &results.states[found->second];
      if (state != nullptr ? !state->is_measurable() : has_not_run(*listed)) continue;
      Task task = state != nullptr ? state->measured.task : *listed;
      if (state == nullptr) task.compares_clocks = may_need_real_time(task);
      if (state != nullptr && state->plan.usual_task) task.compares_clocks = state->plan.usual_task->compares_clocks;
      run.order->benchmarks.push_back({task.base, task.head});
      run.order->is_single_threaded &= task.pairing == Pairing::twin;
      spent_s += seconds_in_process(task);
      const bool is_program = is_whole_program(task.base_arm->suite.kind);
      if (state != nullptr && is_program)
        spent_s = state->measured.pair_s * double(state->measured.cores * state->measured.together) / 2;
      const auto skipped = can_reach_change.find(listed_name_of(*listed));
      const bool is_skipped = skipped != can_reach_change.end() && !is_program;
      if (state != nullptr ? !state->long_runs.lacks_plain_pair : !is_skipped) continue;
      is_needed |= state != nullptr || (skipped->second && tasks.size() > 1) ||
                   (skipped->second && has_brief_plain_runs(*task.base_arm));
      run.watched.push_back({.listed = listed,
                             .state = state != nullptr ? std::optional(found->second) : std::nullopt,
                             .plain = {.task = as_plain_pair(std::move(task), run.order)}});
      run.ends_s.push_back(spent_s);
    }
    run.order->runs_side_by_side = cores > 1 && run.order->is_single_threaded && spent_s >= min_side_by_side_s;
    if (is_needed) runs.push_back(std::move(run));
  }
  return runs;
}

}  // namespace harness
