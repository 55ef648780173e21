#include "harness/pairing/time_left.h"

#include <algorithm>
#include <vector>

#include "harness/pairing/groups.h"

namespace harness {

double shared_start_s(const Task& task, double launch_s, std::size_t together) {
  const double processes = task.head_arm == nullptr ? 1 : 2, max_shared_s = launch_s * double(together - 1);
  return task.base_arm->listing.measures_all ? max_shared_s : std::min(processes * start_s(task), max_shared_s);
}

double time_left(std::span<const RemainingWork> all, bool fills_cores) {
  double alone_s = 0, concurrent_s = 0, longest_s = 0, launches = 0, cores = 1;
  for (const std::vector<std::size_t>& group :
       groups_of(all, [](const RemainingWork& each) -> const Task& { return *each.task; })) {
    double own_s = 0, start_s = 0, starts = 0;
    for (const std::size_t i : group) {
      const RemainingWork& each = all[i];
      const double shared_s = shared_start_s(*each.task, each.launch_s, each.together);
      own_s += (each.launch_s - shared_s / double(each.together)) * each.launches;
      start_s += shared_s / double(group.size());
      starts = std::max(starts, each.launches);
    }
    const double group_s = own_s + start_s * starts;
    const std::size_t concurrency = all[group[0]].cores;
    if (concurrency == 1) {
      alone_s += group_s;
      continue;
    }
    concurrent_s += group_s;
    longest_s = std::max(longest_s, group_s);
    cores = std::max(cores, double(concurrency));
    ++launches;
  }
  if (fills_cores) longest_s *= std::min(1.0, launches / cores);
  return alone_s + std::max(concurrent_s / cores, longest_s);
}

}  // namespace harness
