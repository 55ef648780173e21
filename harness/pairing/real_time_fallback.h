// Switches a benchmark from CPU time to real time while it's measured, by the rule in time_choice.h.
#pragma once

#include <span>
#include <vector>

#include "harness/pairing/launcher.h"
#include "harness/process/protocol/time_choice.h"

namespace harness {

// Whether the task is judged by one thread's CPU time, although its suite reports real time, too.
bool may_need_real_time(const Task& task);

// Returns the launch's CPU time as a share of its real time, or 1 if either time is missing.
double cpu_share(const Launch& launch);

// Returns head's time divided by base's, or 1 if either time is missing.
double ratio_of_times(const Launch& base, const Launch& head);

// `shares` holds the cpu_share() of base and head. If a `reason` is given, the versions stop sharing a core.
void judge_by_real_time(Task& task, std::array<double, 2> shares, NoSharingReason reason);

// The calibration step for a group of tasks that have `compares_clocks`: launches each version alone, and switches to
// real time if necessary. Returns the launches of base, or an empty list if they can't serve as the calibration.
std::vector<Launch> choose_clocks(std::span<Task* const> tasks, Launcher& launcher, Random& random);

// Whether the launch reports both CPU time and real time, and they differ clearly.
bool has_waited_in_brief_run(const Launch& launch);

}  // namespace harness
