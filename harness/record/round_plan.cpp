#include "harness/record/round_plan.h"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "harness/model/platforms.h"
#include "harness/pairing/exclusive_runs.h"
#include "harness/pairing/groups.h"
#include "harness/versions/target_suites.h"

namespace harness {
namespace {

constexpr double long_operation_s = 0.02;  // an operation this slow isn't worth several batches
constexpr double longest_group_s = 5;      // longer jobs leave the other cores idle at the end of a round

bool runs_natively(const Task& task) { return is_native_platform(task.base_arm->listing.lane); }
bool runs_in_browser(const Task& task) { return is_browser_platform(task.base_arm->listing.lane); }
bool has_very_slow_operation(const Task& task) { return std::ranges::count(task.base.tags, "no-warm-up") > 0; }

// Whether the benchmark reports a number that other work can't change, such as a size or a measure of source code
// quality.
bool is_unaffected_by_load(const Task& task) {
  const std::vector<MetricInfo>& metrics = task.base.metrics;
  const auto primary = std::ranges::find_if(metrics, &MetricInfo::primary);
  if (primary == metrics.end()) return false;
  const bool is_for_target = is_for_targets(task.base_arm->suite) && primary->kind == MetricKind::share;
  return is_for_target || std::ranges::all_of(metrics, &MetricInfo::exact);
}

bool needs_whole_machine(const Task& task) {
  return needs_exclusive_run(task) || (!fits_one_core(task) && !is_unaffected_by_load(task));
}

// A native suite reads a benchmark's metrics after every batch unless it's given the number of iterations, and that
// number is the same for all benchmarks of a process.
bool can_share_process(const Task& task) {
  if (needs_exclusive_run(task) || has_very_slow_operation(task) || !task.base.single_threaded) return false;
  return runs_in_browser(task) || (task.base.clock == cpu_clock && (task.base.metrics.empty() || !runs_natively(task)));
}

// A native launch that may count for a history gets a process of its own, as in any other run. That costs little.
bool can_join_process(const RoundTask& t, bool is_quiet) {
  return t.is_on_request && can_share_process(t.task) && !(is_quiet && runs_natively(t.task));
}

// Before a benchmark's first launch, the result is a guess that lets potentially long jobs start early.
double expected_launch_s(const RoundTask& t) {
  if (t.launch_s > 0) return t.launch_s;
  if (has_very_slow_operation(t.task) || is_unaffected_by_load(t.task)) return 10;
  return runs_natively(t.task) ? 0.05 : 0.1;
}

// A native process starts in milliseconds, and keeps the memory of every benchmark until it ends. Node takes a large
// fraction of a second to start, and a browser several seconds.
std::size_t group_capacity(const Task& task) { return runs_natively(task) ? 6 : runs_in_browser(task) ? 60 : 30; }

class RoundPlanner {
 public:
  explicit RoundPlanner(std::span<const RoundTask> tasks) : tasks_(tasks) {}

  void add_ratio(std::size_t own, std::size_t other) {
    const Task &a = tasks_[own].task, &b = tasks_[other].task;
    const bool is_calibrated = !tasks_[own].is_on_request || !tasks_[other].is_on_request;
    const bool is_quiet = needs_whole_machine(a) || needs_whole_machine(b) || tasks_[other].is_bound || is_calibrated;
    RoundJob job{.is_quiet = is_quiet, .first = {own, other}};
    const bool can_group = can_join_process(tasks_[own], is_quiet) && can_join_process(tasks_[other], is_quiet) &&
                           a.base.name == b.base.name;
    if (can_group && a.base_arm == b.base_arm) {
      job.method = JobMethod::one_process;
    } else if (can_group && a.base_arm->listing.lockstep && b.base_arm->listing.lockstep) {
      job.method = JobMethod::lockstep;
      job.first = {own};
      job.second = {other};
    } else if (tasks_[own].has_history && !a.base.metrics.empty()) {
      job.is_quiet = true;  // its metrics take a while to read, so one launch serves both the ratio and the history
    }
    add(std::move(job));
  }

  // Adds the request to the job of its line chart, and returns false if it has none.
  bool add_to_chart(const RoundRequest& request) {
    const std::size_t group = tasks_[request.own].chart_group, other = request.other.value_or(request.own);
    if (group == 0 || tasks_[other].chart_group != group || tasks_[other].state != TaskState::ready) return false;
    const auto [found, is_new] = by_chart_.try_emplace(group, parts_.size());
    if (is_new) parts_.push_back({.is_quiet = true});
    std::vector<std::size_t>& members = parts_[found->second].first;
    for (const std::size_t i : {request.own, other}) {
      if (std::ranges::count(members, i) == 0) members.push_back(i);
    }
    return true;
  }

  void add_value(std::size_t own) {
    if (!has_value_.insert(own).second) return;
    const RoundTask& t = tasks_[own];
    if (!t.is_on_request) {
      // The first launch runs alone, so that it shows whether another core changes the time of the later ones.
      const bool is_first_launch = t.state == TaskState::ready && t.taken == 0;
      calibrated_[is_first_launch || !may_run_concurrently(t)].push_back(own);
      return;
    }
    const bool is_quiet = t.has_history || needs_whole_machine(t.task);
    add({.method = can_join_process(t, is_quiet) ? JobMethod::one_process : JobMethod::own_processes,
         .is_quiet = is_quiet,
         .first = {own}});
  }

  std::vector<RoundJob> jobs() {
    std::vector<RoundJob> all;
    std::map<GroupKey, std::size_t> group_with_room;  // the position of the group that still has room
    for (RoundJob& part : parts_) {
      for (const std::vector<std::size_t>* side : {&part.first, &part.second}) {
        for (const std::size_t i : *side) {
          const RoundTask& t = tasks_[i];
          part.expected_s += expected_launch_s(t);
          part.is_brief = part.is_brief || t.operation_s == 0 || t.operation_s > long_operation_s;
        }
      }
      // Starting a browser a second time would take longer than any operation.
      if (has_browser(part)) part.is_brief = false;
      const auto group =
          part.method == JobMethod::own_processes ? group_with_room.end() : group_with_room.find(group_key(part));
      if (group != group_with_room.end() && has_room(all[group->second], part)) {
        RoundJob& job = all[group->second];
        job.first.insert(job.first.end(), part.first.begin(), part.first.end());
        job.second.insert(job.second.end(), part.second.begin(), part.second.end());
        job.expected_s += part.expected_s;
        continue;
      }
      group_with_room[group_key(part)] = all.size();
      all.push_back(std::move(part));
    }
    std::ranges::stable_sort(all, std::greater<>(), &RoundJob::expected_s);
    for (const bool is_quiet : {false, true}) add_calibrated_jobs(is_quiet, all);
    return all;
  }

 private:
  void add_calibrated_jobs(bool is_quiet, std::vector<RoundJob>& all) const {
    const std::vector<std::size_t>& chosen = calibrated_[is_quiet];
    for (const auto& group : groups_of(chosen, [&](std::size_t i) -> const Task& { return tasks_[i].task; })) {
      const bool is_ready = tasks_[chosen[group[0]]].state == TaskState::ready;
      all.push_back({.method = is_ready ? JobMethod::as_calibrated : JobMethod::calibration, .is_quiet = is_quiet});
      for (const std::size_t i : group) all.back().first.push_back(chosen[i]);
    }
  }

  // Method, quiet, brief, both arms, and a string with the other properties that have to match.
  using GroupKey = std::tuple<JobMethod, bool, bool, const Arm*, const Arm*, std::string>;

  const Task& leader(const RoundJob& job) const { return tasks_[job.first[0]].task; }
  const Task& partner(const RoundJob& job) const {
    return job.second.empty() ? leader(job) : tasks_[job.second[0]].task;
  }
  bool has_browser(const RoundJob& job) const { return runs_in_browser(leader(job)) || runs_in_browser(partner(job)); }

  // Only benchmarks of one category share a process, so that a kernel's garbage doesn't slow down the loading of a
  // module. In lockstep, each process has one implementation, so that both processes reach a benchmark at the same
  // time.
  GroupKey group_key(const RoundJob& job) const {
    const Task &a = leader(job), &b = partner(job);
    std::string kind = has_browser(job) ? "" : a.base.name.substr(0, a.base.name.find('/'));
    if (job.method == JobMethod::lockstep) kind += "\n" + a.base.impl + "\n" + b.base.impl;
    return {job.method, job.is_quiet, job.is_brief, a.base_arm, b.base_arm, kind};
  }

  bool has_room(const RoundJob& group, const RoundJob& part) const {
    const std::size_t capacity = std::max(group_capacity(leader(group)), group_capacity(partner(group)));
    return group.first.size() + part.first.size() <= capacity &&
           (has_browser(group) || group.expected_s + part.expected_s <= longest_group_s);
  }

  // All implementations of a benchmark that one process measures stay together, and each is measured once.
  void add(RoundJob part) {
    for (const std::vector<std::size_t>* side : {&part.first, &part.second}) {
      for (const std::size_t i : *side) {
        if (counts_for_value(tasks_[i], part)) has_value_.insert(i);
      }
    }
    if (part.method == JobMethod::one_process) {
      const Task& task = leader(part);
      const auto [found, is_new] = by_name_.try_emplace({task.base_arm, task.base.name, part.is_quiet}, parts_.size());
      if (!is_new) {
        std::vector<std::size_t>& members = parts_[found->second].first;
        for (const std::size_t i : part.first) {
          if (std::ranges::count(members, i) == 0) members.push_back(i);
        }
        return;
      }
    }
    parts_.push_back(std::move(part));
  }

  std::span<const RoundTask> tasks_;
  std::vector<RoundJob> parts_;  // each part covers one benchmark or line chart
  std::map<std::tuple<const Arm*, std::string, bool>, std::size_t> by_name_;
  std::map<std::size_t, std::size_t> by_chart_;
  std::set<std::size_t> has_value_;
  std::array<std::vector<std::size_t>, 2> calibrated_;  // values for all cores, and quiet ones
};

}  // namespace

bool has_exact_value(const Task& task) {
  return std::ranges::any_of(task.base.metrics,
                             [](const MetricInfo& metric) { return metric.primary && metric.exact; });
}

bool can_measure(const RoundRequest& request, std::span<const RoundTask> tasks) {
  return std::ranges::all_of(request.members(), [&](std::size_t i) { return tasks[i].state == TaskState::ready; });
}

bool may_run_concurrently(const RoundTask& task) { return !task.must_run_alone && fits_one_core(task.task); }

bool counts_for_value(const RoundTask& task, const RoundJob& job) {
  return !task.has_history || !task.is_on_request || (job.is_quiet && job.method != JobMethod::lockstep);
}

std::vector<RoundJob> plan_round(std::span<const RoundTask> tasks, std::span<const RoundRequest> requests) {
  RoundPlanner planner(tasks);
  for (const RoundRequest& request : requests) {
    if (request.other && !planner.add_to_chart(request)) planner.add_ratio(request.own, *request.other);
  }
  for (const RoundRequest& request : requests) {
    if (!request.other && !planner.add_to_chart(request)) planner.add_value(request.own);
  }
  return planner.jobs();
}

}  // namespace harness
