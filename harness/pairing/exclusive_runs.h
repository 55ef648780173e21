// Detects benchmarks that need the machine to themselves: nothing may be launched at the same time, neither the other
// version nor work on another core.
#pragma once

#include <algorithm>
#include <span>

#include "harness/pairing/launcher.h"
#include "harness/process/errors/resource_collision.h"
#include "harness/process/scripts/result_file.h"

namespace harness {

// A suite with a `prepare` command also runs exclusively, because the command may reset something that all of the
// suite's processes use. Servers are exempt: both are prepared before either starts, and no other pair runs meanwhile.
inline bool needs_exclusive_run(const Task& task) {
  const auto prepares = [](const Arm* arm) {
    return arm != nullptr && !arm->suite.prepare.empty() && arm->suite.kind != SuiteKind::server;
  };
  if (task.base_arm != nullptr && task.head_arm != nullptr &&
      share_result_file(task.base_arm->suite, task.head_arm->suite))
    return true;
  return task.turns_for == NoSharingReason::collision || prepares(task.base_arm) || prepares(task.head_arm);
}

inline bool has_collided(const Launch& launch) { return !find_collision_error(launch.failure).empty(); }

// Call this with launches that ran concurrently with other processes. If any launch collided with another process over
// a resource, this returns true, and the task runs exclusively from now on.
inline bool separate_if_collided(Task& task, std::span<const Launch> launches) {
  if (std::ranges::none_of(launches, has_collided)) return false;
  task.turns_for = NoSharingReason::collision;
  if (task.head_arm != nullptr) task.pairing = Pairing::alternate;
  return true;
}

}  // namespace harness
