// Starts the processes of one job of a round (round_plan.h).
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "harness/record/round_plan.h"

namespace harness {

struct JobLaunch {
  std::size_t task;  // a position in the list of tasks
  Launch launch;
  bool is_trial = false;                // It only showed how long an operation takes, and its values don't count.
  std::optional<Task> calibrated = {};  // the result of a calibration
};

struct JobContext {
  Launcher& launcher;
  Random& random;
  const Effort& effort;
  std::int64_t round;
};

// Whether a calibration can count as a launch. A calibration is shorter, which only matters for metrics of a whole
// process, such as a 99th percentile.
bool can_count_as_launch(const Launch& calibration);

// The launches' side is `solo`, and the halves of a ratio have a pairing. Jobs may run in several threads at once.
std::vector<JobLaunch> launch_job(const RoundJob& job, std::span<const RoundTask> tasks, const JobContext& context);

}  // namespace harness
