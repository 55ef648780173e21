#include "harness/impact/breakpoint_probe.h"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include "harness/impact/trapped_arm.h"
#include "harness/pairing/groups.h"
#include "harness/pairing/parallel_for_each.h"

namespace harness {
namespace {

Task probe_task(const Task& task, const Arm& arm) {
  Task run = task;
  run.base = task.head;
  run.base_arm = &arm;
  run.head_arm = nullptr;
  run.min_time_s = run.measured_s = arm.suite.long_run_s;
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
  tools.listener.say(
      candidates.size() == 1
          ? fmt::format("trial  running {} once, to see whether it uses changed code", candidates[0].task->base.name)
          : fmt::format("trial  running {} benchmarks once, to see which of them use changed code", candidates.size()));
  const Deadline end = after(tools.launcher, limit_s);
  std::size_t number = 0, finished = 0;
  const auto show = [&](const Task& current) {
    // The remaining time is unknown: it depends mostly on how many benchmarks will be measured afterwards.
    tools.listener.show(double(finished) / double(candidates.size()), std::numeric_limits<double>::infinity(),
                        "trying " + current.base.name);
  };
  for (const auto& entry : by_traps) {
    const std::vector<std::size_t>& members = entry.second;
    const TrappedArm trapped(*entry.first.first, entry.first.second, number++);
    if (trapped.get() == nullptr) {
      finished += members.size();
      continue;
    }
    std::vector<Task> tasks;
    for (const std::size_t i : members) tasks.push_back(probe_task(*candidates[i].task, *trapped.get()));
    std::vector<const Task*> all;
    all.reserve(tasks.size());
    for (const Task& task : tasks) all.push_back(&task);
    const std::vector<std::vector<std::size_t>> groups = groups_of(all);
    std::vector<Random> generators;
    for (std::size_t i = 0; i < groups.size(); ++i) generators.emplace_back(random());
    show(*all[0]);
    // Ask again each time, because other sessions may have claimed cores in the meantime.
    const std::vector<Launcher*> cores = tools.launcher.untimed_places();
    // Nothing is timed, so even a multi-threaded benchmark may run alongside others.
    const bool in_time = parallel_for_each<std::vector<Launch>>(
        groups.size(), std::min({cores.size(), groups.size(), max_cores}),
        [&] { return seconds_until(tools.launcher, end) > 0; },
        [&](std::size_t group, std::size_t core) {
          std::vector<const Task*> together;
          together.reserve(groups[group].size());
          for (const std::size_t i : groups[group]) together.push_back(all[i]);
          return cores[core]->alone_together(together, generators[group]);
        },
        [&](std::size_t group, std::vector<Launch> launches) {
          // A benchmark that hits a trap also ends the others in its process, so all of them are measured.
          for (std::size_t i = 0; i < launches.size(); ++i)
            is_unaffected[members[groups[group][i]]] = launches[i].failure.empty();
          finished += launches.size();
          show(*all[groups[group][0]]);
        });
    if (!in_time) break;
  }
  return {std::move(is_unaffected), candidates.size() - finished};
}

}  // namespace harness
