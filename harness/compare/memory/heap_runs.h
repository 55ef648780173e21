// Runs both versions of benchmarks while their heaps are watched. The checks for leaks and for peaks share these runs.
#pragma once

#include <array>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/compare/times/paired_measurement.h"
#include "harness/pairing/allocation_round.h"
#include "harness/profile/retaining_line.h"

namespace harness {

// Returns by how much a process may grow while we look for leaks.
double max_leaked_bytes();

struct HeapRun {
  std::array<CountedAllocations, 2> pair = {};  // base and head
  double seconds = 0;                           // the length that was asked for
  std::string problem = {};                     // why it has no figures
  std::optional<gate::Obstacle> obstacle = {};  // A crash or a lack of time means the same as it does for a time.

  bool has_head_crashed() const { return obstacle && obstacle->kind == VerdictKind::failed; }
  // Returns how long a run may be before either version, growing as it did in this one, exceeds max_leaked_bytes().
  double longest_safe_run_s() const;
};

struct WatchedBenchmark {
  Task task;
  HeapRun first_run = {};

  Series series(const char* metric) const;
  double first_run_s() const;
  // Returns the row of a figure that couldn't be compared. The author can't mend that, so it doesn't block.
  gate::Evidence unchecked_row(const char* metric, const std::string& why) const;
};

// Returns why the heap of such a suite can't be watched, or "".
std::string why_heap_is_hidden(const Task& task);

// Returns the row of two counts. It's exact unless they may have missed `unseen`, which becomes its interval.
gate::Evidence counted_row(const Series& series, double base, double head, double unseen, gate::Call call,
                           double tolerance);

// Runs both versions of a group's tasks once, for about this long. `finds_line` also logs where memory is allocated.
std::vector<HeapRun> watch_heaps(std::vector<const Task*> group, double seconds, Launcher& launcher, Random& random,
                                 bool finds_line = false);

class HeapRunner {
 public:
  HeapRunner(const ComparisonContext& comparison, double limit_s);

  // Gives each benchmark its first run, for as long as there's time.
  std::vector<WatchedBenchmark> screen(std::span<const Task> calibrated) const;
  HeapRun run(const Task& task, double seconds) const;
  // Runs the benchmark once more, to find the line that's responsible for the new version's larger figure.
  RetainingLine find_line(const WatchedBenchmark& benchmark, const char* metric) const;
  void store(const Series& series, std::span<const HeapRun> runs) const;
  bool has_time() const { return context.tools.launcher.now() < end_; }

  const ComparisonContext& context;

 private:
  std::vector<HeapRun> launch(std::vector<const Task*> group, double seconds, bool finds_line = false) const;

  const Deadline end_;
};

}  // namespace harness
