#include "harness/impact/breakpoint_probe.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include "harness/impact/trapped_arm.h"
#include "harness/pairing/groups.h"
#include "harness/pairing/parallel_for_each.h"
#include "harness/pairing/plain_pair.h"
#include "harness/text/step_listener.h"

namespace harness {
namespace {

Task probe_task(const Task& task, const Arm& arm) {
  Task run = task;
  run.base = task.head;
  run.base_arm = &arm;
  run.head_arm = nullptr;
  run.min_time_s = run.measured_s = usual_plain_run_s(arm);
  run.is_plain = true;
  return run;
}

}  // namespace

ProbeResults run_breakpoint_probes(const std::vector<ProbeCandidate>& candidates, Tools& tools, Random& random,
                                   double limit_s, std::size_t max_cores) {
  std::vector<bool> is_unaffected(candidates.size());
  std::map<std::pair<const Arm*, std::set<std::string>>, std::vector<std::size_t>> by_traps;
  for (std::size_t i = 0; i < candidates.size(); ++i)
    by_traps[{candidates[i].task->head_arm, candidates[i].altered}].push_back(i);
  announce_step(
      tools.listener,
      candidates.size() == 1
          ? fmt::format("running {} once, to see whether it uses changed code", candidates[0].task->base.name)
          : fmt::format("running {} benchmarks once, to see which of them use changed code", candidates.size()));
  const Deadline deadline = after(tools.launcher, limit_s);
  std::size_t copy_number = 0, finished = 0;
  const auto show_progress = [&](const Task& current) {
    // The remaining time is unknown: it depends mostly on how many benchmarks will be measured afterwards.
    tools.listener.show(double(finished) / double(candidates.size()), std::numeric_limits<double>::infinity(),
                        fmt::format("{} of {} checked  {}", finished, candidates.size(), current.base.name));
  };
  for (const auto& entry : by_traps) {
    const std::vector<std::size_t>& members = entry.second;
    const TrappedArm trapped(*entry.first.first, entry.first.second, copy_number++);
    if (trapped.get() == nullptr) {
      finished += members.size();
      continue;
    }
    std::vector<Task> tasks;
    tasks.reserve(members.size());
    for (const std::size_t i : members) tasks.push_back(probe_task(*candidates[i].task, *trapped.get()));
    std::vector<const Task*> task_pointers;
    task_pointers.reserve(tasks.size());
    for (const Task& task : tasks) task_pointers.push_back(&task);
    const std::vector<std::vector<std::size_t>> groups = groups_of(task_pointers);
    std::vector<Random> generators;
    for (std::size_t i = 0; i < groups.size(); ++i) generators.emplace_back(random());
    show_progress(*task_pointers[0]);
    // Query the free cores each time, because other sessions may have claimed cores in the meantime.
    const std::vector<Launcher*> cores = tools.launcher.untimed_places();
    // Nothing is timed, so even a multi-threaded benchmark may run alongside others.
    const bool finished_in_time = parallel_for_each<std::vector<Launch>>(
        groups.size(), std::min({cores.size(), groups.size(), max_cores}),
        [&] { return seconds_until(tools.launcher, deadline) > 0; },
        [&](std::size_t group, std::size_t core) {
          std::vector<const Task*> group_tasks;
          group_tasks.reserve(groups[group].size());
          for (const std::size_t i : groups[group]) group_tasks.push_back(task_pointers[i]);
          return cores[core]->alone_together(group_tasks, generators[group]);
        },
        [&](std::size_t group, std::vector<Launch> launches) {
          // A benchmark that hits a trap also ends the others in its process, so all of them are measured.
          for (std::size_t i = 0; i < launches.size(); ++i)
            is_unaffected[members[groups[group][i]]] = launches[i].failure.empty();
          finished += launches.size();
          show_progress(*task_pointers[groups[group][0]]);
        });
    if (!finished_in_time) break;
  }
  return {std::move(is_unaffected), candidates.size() - finished};
}

}  // namespace harness
