// Plans one round of timing.h: which benchmarks share a process, how the halves of each ratio are kept close
// together in time, and which jobs need the machine to themselves.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "harness/record/timed_task.h"

namespace harness {

enum class TaskState { needs_calibration, ready, failed };

// A benchmark with one implementation on one platform, and what's known about it so far.
struct RoundTask : TimedTask {
  TaskState state = TaskState::needs_calibration;
  // A suite with a declaration (docs/suite-protocol.md) can measure briefly on request, so it needs no calibration.
  bool is_on_request = false;
  bool must_run_alone = false;  // A benchmark on another core changes its time.
  double launch_s = 0;          // the expected duration of a launch
  std::size_t together = 1;     // benchmarks in its last calibrated launch; `launch_s` is this task's share of that
  // Whether the benchmark's times are compared with those of other runs. Only launches that had the machine to
  // themselves count towards such a history.
  bool has_history = false;
  double operation_s = 0;  // 0 until it has been launched
  // The points of a line chart have the same group, and take turns in the order of `x`. Other tasks have 0.
  std::size_t chart_group = 0;
  double x = 0;
  // A limit of the machine is only true on idle cores, because other work slows it less than it slows real code.
  bool is_bound = false;
};

// A value or a ratio to measure once. The numbers are positions in the list of tasks.
struct RoundRequest {
  std::size_t own = 0;
  std::optional<std::size_t> other = {};  // the second half of a ratio

  std::vector<std::size_t> members() const { return other ? std::vector{own, *other} : std::vector{own}; }
};

// Whether all of the request's tasks are calibrated, and none has failed.
bool can_measure(const RoundRequest& request, std::span<const RoundTask> tasks);

enum class JobMethod {
  calibration,    // finds out how many iterations each of `first` needs
  as_calibrated,  // all of `first` in one process, with those iterations
  one_process,    // all of `first` in one process, in which the halves of a ratio follow each other
  lockstep,       // one process each for `first` and `second`; they take turns on one core after each batch
  own_processes,  // a separate process for each task in `first`, run in sequence
};

// Work for one core, or for the whole machine.
struct RoundJob {
  JobMethod method = JobMethod::own_processes;
  bool is_quiet = false;  // nothing else may run meanwhile
  bool is_brief = false;  // shared processes measure only one batch, because an operation is or may be slow
  std::vector<std::size_t> first = {}, second = {};
  double expected_s = 0;
};

// Whether the benchmark's primary value is the same in every launch.
bool has_exact_value(const Task& task);

// Whether a calibrated benchmark may be measured while another core measures, too.
bool may_run_concurrently(const RoundTask& task);

// Whether a launch of the task in this job counts towards the task's own value, and not only for a ratio.
bool counts_for_value(const RoundTask& task, const RoundJob& job);

// Returns jobs that serve all requests, the longest first. A value gets no launch of its own if a ratio provides one.
// A task that needs a calibration only gets that.
std::vector<RoundJob> plan_round(std::span<const RoundTask> tasks, std::span<const RoundRequest> requests);

}  // namespace harness
