// Launches the processes of one job of a round.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "harness/record/round_plan.h"

namespace harness {

struct JobLaunch {
  std::size_t task;  // a position in the list of tasks
  Launch launch;
  bool is_calibration = false;  // only measured how long an operation takes; its values don't count
};

// Returns a launch for each task of the job. Their side is `solo`, and the halves of a ratio have a pairing. If a
// shared process fails, its benchmarks are launched again one by one, because one crash makes all of them fail.
std::vector<JobLaunch> run_job(const RoundJob& job, std::span<const RoundTask> tasks, Launcher& launcher,
                               Random& random);

}  // namespace harness
