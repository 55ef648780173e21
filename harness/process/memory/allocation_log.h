// Counts the allocations of native benchmarks with swarmperf-allocations.so.
//
// A tool reads a clock wherever it starts or stops timing, and the library logs the running allocation totals at each
// reading. The tool also reports how long its batches took, to the nanosecond. These durations identify the readings
// between which the batches ran. As a result, only the timed code is counted, and not warm-ups, pauses or setup.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/process/memory/allocation_counter.h"
#include "harness/process/memory/allocation_log/layout.h"

namespace harness {

// Loads the library before all others, so that it sees the same clock as the program. Returns why the library can't be
// loaded, or "".
std::string load_allocation_counter(const CountingJob& job, Command& command);
// Like load_allocation_counter(), but also makes the library write a log.
std::string start_allocation_log(const CountingJob& job, Command& command);

// A batch as its tool reports it.
struct ReportedBatch {
  double operations = 0, seconds = 0;
};
// Returns a batch for each value of a sample of times.
std::vector<ReportedBatch> batches_of(const Sample& times);

// Each interval holds the positions of the readings that start and stop the clock. A batch that pauses has several
// intervals.
using TimedIntervals = std::vector<std::pair<std::size_t, std::size_t>>;

// Finds consecutive batches in one thread's readings of one clock, and returns the intervals of the last batch, or
// none. If the batches occur more than once, the latest occurrence is used.
TimedIntervals find_last_batch(std::span<const allocation_log::Reading> readings,
                               std::span<const ReportedBatch> batches);

// The logs of all processes of a job.
class AllocationLog {
 public:
  explicit AllocationLog(const CountingJob& job);

  // Counts the last of these consecutive batches. Their times are real (wall-clock) times, unless `is_cpu_time` is set.
  AllocationCount count(std::span<const ReportedBatch> batches, bool is_cpu_time = false) const;
  // Counts the intervals that `find` chooses among the readings of the steady clock. If there are several threads or
  // processes, it uses the one that read the clock most often.
  using IntervalFinder = std::function<TimedIntervals(std::span<const allocation_log::Reading>)>;
  AllocationCount count_intervals(double operations, const IntervalFinder& find) const;
  // Counts the last interval of the steady clock, for tools that round their times. The interval is only accepted as a
  // batch if it lasted at most `most_s`.
  AllocationCount count_last_interval(double operations, double most_s) const;

 private:
  struct ClockReadings {
    std::string process;  // the path of its files, without the extension
    allocation_log::Header header;
    std::vector<allocation_log::Reading> readings;  // Each one's peak is that since the one before it in this list.
  };
  static AllocationCount count_in(const ClockReadings& clock, const TimedIntervals& intervals, double operations);
  AllocationCount not_found() const;
  static void add_growth(const ClockReadings& clock, std::size_t first, std::size_t last, double operations,
                         std::int64_t allocation_log::Reading::*level, HeapReport& heap);
  static void raise_peak(const ClockReadings& clock, const TimedIntervals& intervals, double operations,
                         HeapReport& heap);

  bool resets_state_;  // Google Benchmark calls the whole function for each batch, so its local variables start anew.
  std::vector<ClockReadings> clocks_;  // one for each thread and clock
};

}  // namespace harness
