// Lets one launch measure several benchmarks of a suite, if the launch would otherwise spend most of its time starting
// up.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "harness/pairing/launcher.h"

namespace harness {

inline constexpr double slow_start_s = 0.3;  // several times as long as a launch measures

// Returns the start-up time of the suite's processes, in the slower version.
double start_s(const Task& task);

// Whether a process that measures the task also measures the rest of its group, so that dividing the group only costs
// time. That holds for suites that can't select benchmarks, and for the long runs of a Catch2 test case.
bool is_indivisible(const Task& task);

// Returns the most benchmarks that can share a process with this one, including itself.
std::size_t largest_group_of(const Task& task);

// Splits tasks into groups that share a launch or pair, in order, and returns their positions. A task stays alone if
// its `grouping` requires that, or if its suite can't measure several benchmarks at once.
std::vector<std::vector<std::size_t>> groups_of(std::span<const Task* const> tasks);
// An overload for any range whose elements contain a task. `task_of` returns an element's task.
template <class All, class TaskOf>
std::vector<std::vector<std::size_t>> groups_of(const All& all, const TaskOf& task_of) {
  std::vector<const Task*> tasks;
  tasks.reserve(std::size(all));
  for (const auto& each : all) tasks.push_back(&std::invoke(task_of, each));
  return groups_of(tasks);
}

}  // namespace harness
