#include "harness/session/trials.h"

#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <limits>
#include <optional>

#include "harness/launches/groups.h"
#include "harness/launches/real_time.h"
#include "harness/launches/side_by_side.h"
#include "harness/notices.h"
#include "harness/output/text.h"
#include "harness/session/control_session.h"
#include "harness/session/not_run.h"
#include "harness/session/time_limit.h"
#include "harness/session/trial_pace.h"
#include "harness/sides/arms.h"

namespace harness {
namespace {

constexpr double worth_telling_s = 1;  // less may be a busy machine

// Of some, the first and how many come with it.
std::string names_of(const std::vector<Task>& tasks, const std::vector<std::size_t>& group) {
  const std::string& first = tasks[group[0]].base.name;
  return group.size() == 1 ? first : fmt::format("{} and {} more", first, group.size() - 1);
}

struct GroupTrial {
  std::vector<Task> tasks = {};
  std::vector<Launch> launches = {};
  double seconds = 0;
};

GroupTrial try_group(const std::vector<Task>& all, const std::vector<std::size_t>& group, const Effort& effort,
                     Launcher& launcher, Random& random) {
  const Deadline start = launcher.now();
  GroupTrial trial;
  for (const std::size_t i : group) trial.tasks.push_back(all[i]);
  std::vector<Task*> members;
  for (Task& task : trial.tasks) members.push_back(&task);
  trial.launches = pilot_together(members, effort, launcher, random);
  trial.seconds = seconds_since(launcher, start);
  return trial;
}

// A process that failed beside another one may have wanted the same port or file. One that hung isn't waited for again.
bool may_have_collided(const GroupTrial& trial) {
  const auto has_failed = [](const Launch& launch) { return !launch.failure.empty() && !launch.skipped; };
  const Task& first = trial.tasks[0];
  return trial.seconds < first.base_arm->suite.limit_s / 2 &&
         (first.turns_for == TurnsFor::not_loaded || std::ranges::any_of(trial.launches, has_failed));
}

Measured try_all(std::vector<Task> tasks, bool are_controls, double limit_s, Tools& tools, Random& random) {
  const Effort effort = are_controls ? control_effort : Effort();
  const std::size_t cores = tools.launcher.places().size();
  const Deadline start = tools.launcher.now();
  Measured found;
  const auto cores_of = [&](const Task& task) { return fits_one_core(task) ? cores : 1; };
  const auto pair_s = [&](const Task& task, const Launch& trial) {
    return 2 * (double(trial.elapsed_ns) * 1e-9 + longer_than_pilot_s(task, task.measured_s)) / double(cores_of(task));
  };
  const auto take_up = [&](const Task& task, const Launch& trial, std::size_t together) {
    if (!trial.failure.empty() && !are_controls)
      return found.untried.push_back(unmeasured(task, why_not_run(task, trial, effort, tools.launcher, random)));
    if (task.prepared_s > worth_telling_s) {
      const auto& notice = task.iterations == 0 ? notices::prepares_each_time : notices::prepares_for_long;
      const double launch_s = pair_s(task, trial) * double(cores_of(task)) / 2;
      found.told.add(notice(task.base.name, duration_text(launch_s), with_unit(task.measured_s, "s")));
    }
    found.subjects.push_back({.measured = {.task = task,
                                           .wanted = first_look_of(task),
                                           .pair_s = pair_s(task, trial),
                                           .together = together,
                                           .cores = cores_of(task)},
                              .is_control = are_controls});
  };
  for (Task& task : tasks) task.compares_clocks = !are_controls && may_need_real_time(task);
  TrialPace pace;
  for (const Task& task : tasks) pace.expect(task);
  const std::vector<std::vector<std::size_t>> groups = groups_of(tasks, std::identity());
  std::vector<std::optional<GroupTrial>> trials(groups.size());
  const auto is_in_time = [&] { return seconds_since(tools.launcher, start) <= limit_s; };
  const auto show = [&](std::size_t group) {
    const double elapsed_s = seconds_since(tools.launcher, start);
    const double left_s = std::min(pace.left_s(), limit_s / trying_share - elapsed_s);
    // Trying the self-checks takes no time, and doesn't show how long the others take.
    if (!are_controls)
      tools.listener.show(elapsed_s / (elapsed_s + left_s + 1e-9), left_s, "trying " + names_of(tasks, groups[group]));
  };
  const auto keep = [&](std::size_t group, GroupTrial trial) {
    for (std::size_t i = 0; i < trial.tasks.size(); ++i) {
      const Task& task = trial.tasks[i];
      const double later_s =
          trial.launches[i].failure.empty() ? double(first_look_of(task)) * pair_s(task, trial.launches[i]) : 0;
      pace.tried(task, trial.seconds / double(trial.tasks.size()), later_s);
    }
    trials[group] = std::move(trial);
  };

  std::vector<std::size_t> at_once;
  std::vector<Random> seeded;  // beforehand, so that they don't depend on which core is faster
  for (std::size_t group = 0; group < groups.size() && cores > 1; ++group) {
    if (tasks[groups[group][0]].pairing != Pairing::twin) continue;
    at_once.push_back(group);
    seeded.emplace_back(random());
  }
  if (at_once.size() > 1) {
    show(at_once[0]);
    side_by_side<GroupTrial>(
        at_once.size(), std::min(cores, at_once.size()), is_in_time,
        [&](std::size_t i, std::size_t) {
          return try_group(tasks, groups[at_once[i]], effort, tools.launcher, seeded[i]);
        },
        [&](std::size_t i, GroupTrial trial) {
          if (may_have_collided(trial)) return;
          trial.seconds /= double(cores);
          keep(at_once[i], std::move(trial));
          show(at_once[i]);
        });
  }
  for (std::size_t group = 0; group < groups.size(); ++group) {
    if (!trials[group] && is_in_time()) {
      show(group);
      keep(group, try_group(tasks, groups[group], effort, tools.launcher, random));
    }
    for (std::size_t i = 0; i < groups[group].size(); ++i) {
      if (trials[group]) {
        take_up(trials[group]->tasks[i], trials[group]->launches[i], groups[group].size());
      } else {
        found.untried.push_back(unmeasured(tasks[groups[group][i]], not_in_time()));
      }
    }
  }
  return found;
}

}  // namespace

Measured try_benchmarks(std::vector<Task> tasks, double limit_s, Tools& tools, Random& random) {
  return try_all(std::move(tasks), false, limit_s, tools, random);
}

Measured try_controls(std::vector<Task> tasks, Tools& tools, Random& random) {
  return try_all(std::move(tasks), true, std::numeric_limits<double>::infinity(), tools, random);
}

}  // namespace harness
