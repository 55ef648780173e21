// Plans one round of target_timing.h: which benchmarks share a process, how the halves of each ratio are kept close
// together in time, and which jobs need the machine to themselves.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "harness/record/timed_task.h"

namespace harness {

// A benchmark with one implementation on one platform, and what's known about it so far.
struct RoundTask : TimedTask {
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
};

enum class JobMethod {
  one_process,    // all of `first` in one process, in which the halves of a ratio follow each other
  lockstep,       // one process each for `first` and `second`; they take turns on one core after each batch
  own_processes,  // a separate process for each task in `first`, run in sequence
};

// Work for one core, or for the whole machine.
struct RoundJob {
  JobMethod method = JobMethod::own_processes;
  bool is_quiet = false;  // nothing else may run meanwhile
  bool is_brief = false;  // shared processes measure only one batch, because an operation is or may be slow
  bool is_calibration = false;
  std::vector<std::size_t> first = {}, second = {};
  double expected_s = 0;
};

// Whether the benchmark's primary value is the same in every launch.
bool has_exact_value(const Task& task);

// Whether the benchmark can share a process with other benchmarks.
bool can_share_process(const Task& task);

// Whether a launch of the task in this job counts towards the task's own value, and not only for a ratio.
bool counts_for_value(const RoundTask& task, const RoundJob& job);

// Returns jobs that serve all requests, the longest first. A value gets no launch of its own if a ratio provides one.
std::vector<RoundJob> plan_round(std::span<const RoundTask> tasks, std::span<const RoundRequest> requests);

}  // namespace harness
