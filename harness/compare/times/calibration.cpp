#include "harness/compare/times/calibration.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <limits>
#include <optional>

#include "harness/compare/times/control_session.h"
#include "harness/compare/unmeasured_reasons.h"
#include "harness/model/notices.h"
#include "harness/pairing/groups.h"
#include "harness/pairing/parallel_for_each.h"
#include "harness/pairing/real_time_fallback.h"
#include "harness/pairing/server_turns.h"
#include "harness/process/protocol/emscripten.h"
#include "harness/process/starting/step_log.h"
#include "harness/text/text.h"
#include "harness/versions/benchmark_selection.h"

namespace harness {
namespace {

constexpr double notable_preparation_s = 1;  // anything shorter may just be a busy machine

// Returns the name of the group's first benchmark, followed by the number of other benchmarks.
std::string calibration_group_label(const std::vector<Task>& tasks, const std::vector<std::size_t>& group) {
  const std::string& first = tasks[group[0]].base.name;
  return group.size() == 1 ? first : fmt::format("{} and {} more", first, group.size() - 1);
}

struct GroupCalibration {
  std::vector<Task> tasks = {};
  std::vector<Launch> launches = {};
  double seconds = 0;
};

GroupCalibration calibrate_task_group(const std::vector<Task>& all, const std::vector<std::size_t>& group,
                                      const Effort& effort, Launcher& launcher, Random& random) {
  const Deadline start = launcher.now();
  GroupCalibration calibration;
  for (const std::size_t i : group) calibration.tasks.push_back(all[i]);
  std::vector<Task*> members;
  for (Task& task : calibration.tasks) members.push_back(&task);
  calibration.launches = calibrate_together(members, effort, launcher, random);
  calibration.seconds = seconds_since(launcher, start);
  return calibration;
}

// A process that failed while another was running may have needed the same port or file. A process that hung isn't
// retried.
bool may_have_collided(const GroupCalibration& calibration) {
  const auto has_failed = [](const Launch& launch) { return !launch.failure.empty() && !launch.skipped; };
  const Task& first = calibration.tasks[0];
  return calibration.seconds < first.base_arm->suite.limit_s / 2 &&
         (first.turns_for == NoSharingReason::not_loaded || std::ranges::any_of(calibration.launches, has_failed));
}

// Returns how many pairs a program needs so that a cost in every fourth run shows. With 16, it's missed in one gate of
// 100, and with 24 in one of 1,000.
std::size_t pairs_for_slow_runs(const Task& task, double run_s) {
  constexpr double very_quick_s = 0.3, quick_s = 1;
  if (!is_whole_program(task.base_arm->suite.kind) || is_server(task) || run_s >= quick_s) return 0;
  return run_s < very_quick_s ? 24 : 16;
}

PairedResults calibrate_tasks(std::vector<Task> tasks, bool are_controls, double limit_s, Tools& tools,
                              Random& random) {
  StepLog::begin("calibration");
  const Effort effort = are_controls ? control_effort : Effort();
  const std::size_t cores = tools.launcher.places().size();
  const Deadline start = tools.launcher.now();
  PairedResults results;
  const auto cores_of = [&](const Task& task) { return fits_one_core(task) ? cores : 1; };
  const auto pair_s = [&](const Task& task, const Launch& calibration) {
    return 2 * (double(calibration.elapsed_ns) * 1e-9 + longer_than_calibration_s(task, task.measured_s)) /
           double(cores_of(task));
  };
  const auto add_result = [&](Task task, Launch calibration, std::size_t group_size) {
    // If the old version works at its second attempt, it's only flaky, and can still be compared.
    const std::string failure = calibration.failure;
    const bool has_hung = 1e-9 * double(calibration.elapsed_ns) > task.base_arm->suite.limit_s / 2;
    if (!failure.empty() && !are_controls && !calibration.skipped && !has_hung)
      calibration = calibrate(task, effort, tools.launcher, random);
    if (!calibration.failure.empty() && !are_controls)
      return results.uncalibrated.push_back(
          unmeasured(task, why_not_run(task, calibration, effort, tools.launcher, random)));
    if (!task.judged_metric.empty() && sample_of_metric(calibration, task.judged_metric) == nullptr)
      return results.uncalibrated.push_back(
          unmeasured(task, {VerdictKind::skipped, "it has no metric " + task.judged_metric}));
    if (own_preparation_s(task.prepared_s, task.base_arm->suite, task.base_arm->listing) > notable_preparation_s) {
      const auto& notice = task.iterations == 0 ? notices::prepares_each_time : notices::prepares_for_long;
      const double launch_s = pair_s(task, calibration) * double(cores_of(task)) / 2;
      results.diagnostics.add(notice(task.base.name, duration_text(launch_s), with_unit(task.measured_s, "s")));
    }
    task.min_pairs = pairs_for_slow_runs(task, 1e-9 * double(calibration.elapsed_ns) * double(group_size));
    PairedTask paired{.task = task,
                      .wanted = first_look_of(task),
                      .pair_s = pair_s(task, calibration),
                      .together = group_size,
                      .cores = cores_of(task)};
    if (are_controls) {
      results.self_checks.emplace_back(std::move(paired));
    } else {
      results.states.emplace_back(std::move(paired)).measured.base_failure = failure;
    }
  };
  for (Task& task : tasks) task.compares_clocks = !are_controls && may_need_real_time(task);
  const std::vector<std::vector<std::size_t>> groups = groups_of(tasks, std::identity());
  std::vector<std::optional<GroupCalibration>> calibrations(groups.size());
  const auto has_time_left = [&] { return seconds_since(tools.launcher, start) <= limit_s; };
  const auto show_progress = [&](std::size_t group) {
    if (!are_controls)
      tools.listener.show(0, std::numeric_limits<double>::infinity(),
                          "trying " + calibration_group_label(tasks, groups[group]));
  };

  std::vector<std::size_t> parallel_groups;
  std::vector<Random> generators;  // drawn first, so that the seeds don't depend on which core is faster
  for (std::size_t group = 0; group < groups.size() && cores > 1; ++group) {
    if (tasks[groups[group][0]].pairing != Pairing::twin) continue;
    parallel_groups.push_back(group);
    generators.emplace_back(random());
  }
  if (parallel_groups.size() > 1) {
    show_progress(parallel_groups[0]);
    parallel_for_each<GroupCalibration>(
        parallel_groups.size(), std::min(cores, parallel_groups.size()), has_time_left,
        [&](std::size_t i, std::size_t) {
          return calibrate_task_group(tasks, groups[parallel_groups[i]], effort, tools.launcher, generators[i]);
        },
        [&](std::size_t i, GroupCalibration calibration) {
          if (may_have_collided(calibration)) return;
          calibrations[parallel_groups[i]] = std::move(calibration);
          show_progress(parallel_groups[i]);
        });
  }
  for (std::size_t group = 0; group < groups.size(); ++group) {
    if (!calibrations[group] && has_time_left()) {
      show_progress(group);
      calibrations[group] = calibrate_task_group(tasks, groups[group], effort, tools.launcher, random);
    }
    for (std::size_t i = 0; i < groups[group].size(); ++i) {
      if (calibrations[group]) {
        add_result(calibrations[group]->tasks[i], calibrations[group]->launches[i], groups[group].size());
      } else {
        results.uncalibrated.push_back(unmeasured(tasks[groups[group][i]], not_in_time()));
      }
    }
  }
  return results;
}

}  // namespace

PairedResults calibrate_benchmarks(std::vector<Task> tasks, double limit_s, Tools& tools, Random& random) {
  return calibrate_tasks(std::move(tasks), false, limit_s, tools, random);
}

std::vector<SelfCheckState> calibrate_self_checks(std::vector<Task> tasks, Tools& tools, Random& random) {
  return calibrate_tasks(std::move(tasks), true, std::numeric_limits<double>::infinity(), tools, random).self_checks;
}

}  // namespace harness
