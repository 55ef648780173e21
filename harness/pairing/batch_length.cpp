#include "harness/pairing/batch_length.h"

#include <algorithm>
#include <cmath>

#include "harness/pairing/alignment_parts.h"
#include "harness/pairing/groups.h"
#include "harness/pairing/server_turns.h"

namespace harness {
namespace {

// Google Benchmark tries longer and longer runs, and sizes the last one to take this multiple of the requested time.
constexpr double last_run_factor = 1.4;
// All those runs together take about this many times as long as the last one.
constexpr double search_factor = 1.3;

}  // namespace

bool can_shorten(const Task& usual) {
  return usual.pairing == Pairing::twin && has_plain_run(usual) && usual.prepared_s == 0;
}

Task shortened(Task task, double share) {
  const double usual_batches = double(task.batches);
  if (task.iterations > 0) {
    // Batches of a fixed length only count while both versions run, which takes a few scheduler time slices.
    const std::int64_t min_batches = std::min<std::int64_t>(task.batches, task.parts > 1 ? 2 : 4);
    task.batches = std::max<std::int64_t>(min_batches, std::llround(usual_batches * share));
    task.measured_s *= double(task.batches) / usual_batches;
    return task;
  }
  // A slow operation can't be cut short, but it can run less often.
  const double usual_s = task.min_time_s * usual_batches, processes = double(task.parts);
  if (share < 1 && task.operation_s > task.min_time_s && start_s(task) < slow_start_s)
    task.batches = std::clamp<std::int64_t>(std::llround(usual_s / task.operation_s), 1, task.batches);
  task.min_time_s *= share;
  task.measured_s = std::max(task.min_time_s, task.operation_s) * double(task.batches) * processes;
  return task;
}

bool has_plain_run(const Task& usual) {
  if (is_server(usual)) return true;
  const bool has_own_metric = std::ranges::any_of(usual.base.metrics, &MetricInfo::primary);
  return !is_whole_program(usual.base_arm->suite.kind) && usual.operation_s > 0 && !usual.seen && !has_own_metric;
}

Task as_plain_run(Task usual, double seconds) {
  Task task = whole(std::move(usual));
  task.is_plain = true;
  task.grouping = Grouping::if_start_is_slow;
  task.batches = 1;
  task.min_time_s = seconds;
  task.measured_s = std::max(seconds, task.operation_s);
  if (task.iterations > 0) {
    // Both versions do the same number of operations, so limit how long a much slower version takes.
    constexpr double max_duration_ratio = 4;
    const double operation_s = task.operation_s * std::max(1.0, task.pilot_ratio / max_duration_ratio);
    const std::int64_t operations = std::max<std::int64_t>(1, std::llround(seconds / operation_s));
    if (task.base_arm->listing.fixed_iterations) {
      // Such a suite keeps its state from batch to batch, and may allocate something for each operation in a batch.
      task.batches = std::max<std::int64_t>(1, operations / task.iterations);
    } else {
      task.iterations = operations;
    }
  } else if (task.base_arm->suite.kind == SuiteKind::benchmark) {
    task.min_time_s /= last_run_factor;
    task.measured_s *= search_factor;
  }
  return task;
}

void set_length(PairedTask& paired, const Task& model) {
  Task& task = paired.task;
  const double extra_s = 2 * (model.measured_s - task.measured_s) / double(paired.cores);
  constexpr double min_cost_fraction = 0.2;  // because start-up takes time, too
  paired.pair_s = std::max(paired.pair_s + extra_s, min_cost_fraction * paired.pair_s);
  task.batches = model.batches;
  task.min_time_s = model.min_time_s;
  task.measured_s = model.measured_s;
}

}  // namespace harness
