// Times the benchmarks of one build, in rounds. Each round first runs jobs on all cores, and then gives the machine to
// one job at a time. A benchmark is launched until its time is precise enough (launch_history.h), and until its targets
// are decided (target_rounds.h). Counts don't drift, and are taken by compare/metrics/counting.h.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "harness/record/benchmark_failure.h"
#include "harness/record/plan_for_targets.h"
#include "harness/record/timed_task.h"
#include "harness/versions/measurement_tools.h"

namespace harness {

struct TimingContext {
  Tools& tools;
  const Effort& effort;
  Random& random;
  std::int64_t session;
  double limit_s;         // The first round is completed even after this time. 0: no limit
  std::int64_t launches;  // per benchmark; 0: as many as needed, or what the time limit allows
};

struct TimingPlan {
  std::vector<TimedTask> selected = {};  // benchmarks whose own times are wanted
  std::span<const budget::Budget> targets = {};
  std::vector<Need> needs = {};    // the values and ratios that targets and charts use
  std::vector<Task> offered = {};  // has a task for each place in `needs`

  // Returns the selected tasks, followed by those that only targets and charts need.
  std::vector<Task> tasks() const;
};

BenchmarkFailure failed(std::int64_t session, const Task& task, const Launch& launch);

struct TimingResult {
  std::vector<BenchmarkFailure> failures;
  std::vector<std::string> left_out;  // benchmarks that didn't fit into the time limit
};

// Stores every launch in the session.
TimingResult time_build(const TimingContext& context, const TimingPlan& plan);

}  // namespace harness
