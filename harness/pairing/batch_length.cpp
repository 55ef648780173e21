#include "harness/pairing/batch_length.h"

#include <algorithm>
#include <cmath>

#include "harness/pairing/alignment_parts.h"
#include "harness/pairing/server_turns.h"

namespace harness {
namespace {

// Google Benchmark tries longer and longer runs, and sizes the last one to take this multiple of the requested time.
constexpr double last_run_factor = 1.4;
// All those runs together take about this many times as long as the last one.
constexpr double search_factor = 1.3;

}  // namespace

bool has_plain_run(const Task& usual) {
  if (is_server(usual)) return !measures_first_load(usual);
  const bool has_own_metric =
      !usual.judged_metric.empty() || std::ranges::any_of(usual.base.metrics, &MetricInfo::primary);
  return !is_whole_program(usual.base_arm->suite.kind) && usual.operation_s > 0 && !usual.seen && !has_own_metric;
}

Task as_plain_run(Task usual, double seconds) {
  Task task = whole(std::move(usual));
  task.is_plain = task.is_long = true;
  if (task.grouping != Grouping::never) task.grouping = Grouping::if_start_is_slow;
  task.batches = 1;
  task.min_time_s = seconds;
  task.measured_s = std::max(seconds, task.operation_s);
  if (task.iterations > 0) {
    const double operation_s = task.operation_s * std::max(1.0, task.pilot_ratio / max_duration_ratio);
    const std::int64_t operations = std::max<std::int64_t>(1, std::llround(seconds / operation_s));
    if (task.base_arm->listing.fixed_iterations) {
      // Such a suite keeps its state from batch to batch, and may allocate something for each operation in a batch.
      task.batches = std::max<std::int64_t>(1, operations / task.iterations);
    } else {
      task.iterations = operations;
    }
  } else if (task.base_arm->suite.kind == SuiteKind::benchmark) {
    task.min_time_s = min_time_for(task.base_arm->suite, seconds);
    task.measured_s *= search_factor;
  }
  return task;
}

Task as_short_run(Task usual, double seconds) {
  Task task = as_plain_run(std::move(usual), seconds);
  task.is_long = task.compares_clocks = false;
  // Each step of Google Benchmark's search prepares the data again, so a version that needs one more step is far
  // behind. The last step follows the first one that takes a tenth of the time, and this keeps a margin to that
  // threshold.
  if (task.prepared_s > 0 && task.iterations == 0) {
    constexpr double lowest_fraction = 0.05, safe_fraction = 0.16;
    double step_s = task.operation_s;
    while (step_s < lowest_fraction * task.min_time_s) step_s *= 10;
    task.min_time_s = std::min(task.min_time_s, step_s / safe_fraction);
  }
  return task;
}

double min_time_for(const SuiteSpec& suite, double seconds) {
  return suite.kind == SuiteKind::benchmark ? seconds / last_run_factor : seconds;
}

double long_run_s(const Task& plain) {
  const bool searches = plain.iterations == 0 && plain.base_arm->suite.kind == SuiteKind::benchmark;
  return plain.min_time_s * (searches ? last_run_factor : 1);
}

}  // namespace harness
