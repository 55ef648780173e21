#include "harness/process/memory/allocation_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>

#include "harness/model/memory_metrics.h"
#include "harness/process/memory/heap_overhead.h"
#include "harness/process/starting/preloaded.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

using allocation_log::Reading;

constexpr const char* counter_library = "swarmperf-allocations.so";

std::string allocation_log_folder(const CountingJob& job) { return job.folder + "/log"; }

// Searches backwards from the reading that ends a batch.
class BatchSearch {
 public:
  explicit BatchSearch(std::span<const Reading> readings) : readings_(readings), timed_ns_(readings.size() + 1) {
    for (std::size_t i = 1; i < readings.size(); ++i)
      timed_ns_[i + 1] = timed_ns_[i - 1] + readings[i].ns - readings[i - 1].ns;
  }

  // Returns the intervals of the last batch if it ends at `end`, and the other batches come right before it.
  TimedIntervals ending_at(std::size_t end, std::span<const ReportedBatch> batches) const {
    const std::int64_t ns = std::llround(1e9 * batches.back().seconds);
    const auto earlier = batches.first(batches.size() - 1);
    TimedIntervals intervals;
    if (const std::size_t start = start_with_pauses(end, ns); start < end && is_preceded_by(start, earlier)) {
      for (std::size_t i = start; i < end; i += 2) intervals.emplace_back(i, i + 1);
    } else if (const std::size_t unpaused_start = start_without_pauses(end, ns);
               unpaused_start < end && is_preceded_by(unpaused_start, earlier)) {
      intervals.emplace_back(unpaused_start, end);
    }
    return intervals;
  }

 private:
  // Between two batches, criterion stops and starts a second stopwatch.
  bool is_preceded_by(std::size_t start, std::span<const ReportedBatch> batches) const {
    return batches.empty() || (start > 1 && !ending_at(start - 1, batches).empty()) ||
           (start > 3 && !ending_at(start - 3, batches).empty());
  }

  // Assumes that the readings alternately start and stop the timer. Returns `end` if no start fits.
  std::size_t start_with_pauses(std::size_t end, std::int64_t ns) const {
    std::size_t low = 1, high = (end + 1) / 2;  // the number of intervals
    const auto total_ns = [&](std::size_t intervals) {
      return timed_ns_[end + 1] - timed_ns_[end + 1 - 2 * intervals];
    };
    while (low < high) {
      const std::size_t middle = (low + high) / 2;
      if (total_ns(middle) < ns) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return total_ns(low) == ns ? end + 1 - 2 * low : end;
  }

  // Assumes that any readings between the start and the end come from the benchmark itself. Returns `end` if no start
  // fits.
  std::size_t start_without_pauses(std::size_t end, std::int64_t ns) const {
    const std::int64_t start_ns = readings_[end].ns - ns;
    const auto before = readings_.first(end);
    const auto found = std::ranges::lower_bound(before, start_ns, {}, &Reading::ns);
    return found != before.end() && found->ns == start_ns ? std::size_t(found - before.begin()) : end;
  }

  std::span<const Reading> readings_;
  // Element i + 1 is the sum of every second interval, going backwards from the one that ends with reading i.
  std::vector<std::int64_t> timed_ns_;
};

// Translates addresses with a copy of /proc/self/maps.
class MappedFiles {
 public:
  explicit MappedFiles(const std::string& path) {
    std::ifstream lines(path);
    for (std::string line; std::getline(lines, line);) {
      std::istringstream fields(line);
      std::uint64_t start = 0, end = 0, offset = 0;
      char dash = 0;
      std::string permissions;
      const std::size_t file = line.find('/');
      if (fields >> std::hex >> start >> dash >> end >> permissions >> offset && file != std::string::npos)
        by_end_[end] = {start, {line.substr(file), offset}};
    }
  }

  // Adds the call that returns to this address, unless it's in the counter itself or in no file.
  void add_caller(std::uint64_t return_address, std::vector<CodePlace>& callers) const {
    const auto found = by_end_.upper_bound(return_address);
    if (found == by_end_.end()) return;
    const auto& [start, mapped] = found->second;
    if (return_address > start && !mapped.file.ends_with(counter_library))
      callers.push_back({mapped.file, mapped.offset + return_address - start - 1});
  }

 private:
  std::map<std::uint64_t, std::pair<std::uint64_t, CodePlace>> by_end_;
};

using ReturnAddresses = std::array<std::uint64_t, allocation_log::stack_depth>;

// Adds the stacks of the blocks from the allocation `first` to before `end`. `share_of` says how much of a block
// counts. The log may only have the later ones.
void add_live_stacks(const std::string& process, std::uint64_t total_calls, std::uint64_t first, std::uint64_t end,
                     const std::function<double(const allocation_log::Stack&)>& share_of, Retention& retention) {
  const std::string ring = whole_file(process + ".stacks").value_or("");
  const std::uint64_t oldest = std::max(first, total_calls - ring.size() / sizeof(allocation_log::Stack));
  std::map<ReturnAddresses, double> bytes;
  double requested = 0, usable = 0;
  for (std::uint64_t call = oldest; call < end; ++call) {
    allocation_log::Stack stack{};
    std::memcpy(&stack, ring.data() + call % allocation_log::kept_stacks * sizeof stack, sizeof stack);
    const double share = share_of(stack);
    if (share == 0) continue;
    bytes[std::bit_cast<ReturnAddresses>(stack.returns)] += share * double(stack.usable_bytes);
    requested += double(stack.requested_bytes);
    usable += double(stack.usable_bytes);
  }
  if (usable == 0) return;
  retention.requested_fraction = requested / usable;
  const MappedFiles files(process + ".maps");
  for (const auto& [return_addresses, live] : bytes) {
    retention.stacks.push_back({live * double(end - first) / double(end - oldest)});
    for (const std::uint64_t address : return_addresses) files.add_caller(address, retention.stacks.back().callers);
  }
}

bool outlives(const allocation_log::Stack& block, const Reading& reading) {
  return block.freed_at == 0 || block.freed_at > reading.number;
}

// Finds the highest of the peaks since any earlier position. It only keeps those that no later one has reached.
class RecentPeaks {
 public:
  void add(std::size_t position, const allocation_log::Peak& peak) {
    while (!falling_.empty() && falling_.back().second.live_bytes <= peak.live_bytes) falling_.pop_back();
    falling_.emplace_back(position, peak);
  }
  allocation_log::Peak highest_after(std::size_t position) const {
    return std::ranges::partition_point(falling_, [&](const auto& one) { return one.first <= position; })->second;
  }

 private:
  std::vector<std::pair<std::size_t, allocation_log::Peak>> falling_;
};

// Returns no stacks if later allocations have overwritten some of the stacks.
std::vector<AllocatingStack> logged_stacks(const std::string& process, std::uint64_t total_calls,
                                           std::span<const Reading> readings, const TimedIntervals& intervals,
                                           double operations) {
  const std::string ring = whole_file(process + ".stacks").value_or("");
  std::map<ReturnAddresses, double> calls;
  for (const auto& [start, stop] : intervals) {
    for (std::uint64_t call = readings[start].calls; call < readings[stop].calls; ++call) {
      const std::size_t at = call % allocation_log::kept_stacks * sizeof(allocation_log::Stack);
      if (at + sizeof(ReturnAddresses) > ring.size() || total_calls - call > allocation_log::kept_stacks) return {};
      ReturnAddresses return_addresses{};
      std::memcpy(return_addresses.data(), ring.data() + at, sizeof return_addresses);
      calls[return_addresses] += 1 / operations;
    }
  }
  const MappedFiles files(process + ".maps");
  std::vector<AllocatingStack> stacks;
  for (const auto& [return_addresses, per_operation] : calls) {
    stacks.push_back({.calls = per_operation});
    for (const std::uint64_t address : return_addresses) files.add_caller(address, stacks.back().callers);
  }
  return stacks;
}

}  // namespace

std::string load_allocation_counter(const CountingJob& job, Command& command) {
  if (std::getenv("LD_PRELOAD") != nullptr) return "LD_PRELOAD is set, so the counter can't be loaded";
  if (!can_preload(counter_library)) return fmt::format("{} isn't installed next to swarmperf", counter_library);
  if (!job.listing.loads_libraries)
    return "the program can't load the counter, because it's linked statically or with a sanitizer";
  const auto other_preloads = command.added.extract("LD_PRELOAD");
  preload(command, counter_library, job.folder);
  preload_installed(command, "libdl.so.2");  // for dlsym(), before glibc 2.34
  if (other_preloads) preload_installed(command, other_preloads.mapped());
  return "";
}

std::string start_allocation_log(const CountingJob& job, Command& command) {
  std::filesystem::create_directory(allocation_log_folder(job));
  command.added[allocation_log::folder_variable] = allocation_log_folder(job);
  if (job.finds_functions) command.added[allocation_log::stacks_variable] = "1";
  return load_allocation_counter(job, command);
}

std::vector<ReportedBatch> batches_of(const Sample& times) {
  std::vector<ReportedBatch> batches;
  batches.reserve(times.values.size());
  for (const double operation_s : times.values)
    batches.push_back({double(times.iterations), operation_s * double(times.iterations)});
  return batches;
}

TimedIntervals find_last_batch(std::span<const Reading> readings, std::span<const ReportedBatch> batches) {
  if (batches.empty()) return {};
  const BatchSearch search(readings);
  for (std::size_t end = readings.size(); end-- > 1;) {
    TimedIntervals intervals = search.ending_at(end, batches);
    if (intervals.empty()) continue;
    // Among many closely spaced readings, as when a benchmark pauses, some match a batch's duration by chance. Each
    // batch can match in four ways.
    constexpr double ways_to_fit = 4, max_chance_matches = 0.05;
    const double spacing_ns =
        double(readings[end].ns - readings[intervals[0].first].ns) / double(end - intervals[0].first);
    const double expected_chance_matches =
        double(readings.size() - end) * std::pow(ways_to_fit / spacing_ns, batches.size());
    if (expected_chance_matches <= max_chance_matches) return intervals;
  }
  return {};
}

AllocationLog::AllocationLog(const CountingJob& job)
    : resets_state_(job.suite.kind == SuiteKind::benchmark && !job.listing.fixed_iterations) {
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(allocation_log_folder(job), ignored)) {
    if (entry.path().extension() != ".readings") continue;
    const std::string log = whole_file(entry.path()).value_or("");
    allocation_log::Header header;
    if (log.size() < sizeof header) continue;
    std::memcpy(&header, log.data(), sizeof header);
    std::map<std::pair<int, int>, std::vector<Reading>> by_clock;
    std::map<std::pair<int, int>, std::size_t> last_positions;
    RecentPeaks peaks;
    Reading reading;
    for (std::size_t at = sizeof header; at + sizeof reading <= log.size(); at += sizeof reading) {
      std::memcpy(&reading, log.data() + at, sizeof reading);
      peaks.add(at, reading.peak);
      reading.peak = peaks.highest_after(std::exchange(last_positions[{reading.thread, reading.clock}], at));
      by_clock[{reading.thread, reading.clock}].push_back(reading);
    }
    const std::string process = std::filesystem::path(entry.path()).replace_extension();
    for (auto& [key, readings] : by_clock) clocks_.push_back({process, header, std::move(readings)});
  }
}

AllocationCount AllocationLog::count(std::span<const ReportedBatch> batches, bool is_cpu_time) const {
  for (const ClockReadings& clock : clocks_) {
    const int id = clock.readings[0].clock;
    if ((id == CLOCK_THREAD_CPUTIME_ID || id == CLOCK_PROCESS_CPUTIME_ID) != is_cpu_time) continue;
    const TimedIntervals intervals = find_last_batch(clock.readings, batches);
    if (intervals.empty()) continue;
    AllocationCount counted = count_in(clock, intervals, batches.back().operations);
    if (counted.problem != AllocationCount::Problem::none) return counted;
    // The first two batches are needed to recognise the third among the readings.
    constexpr std::size_t skipped = 2;
    if (resets_state_ || batches.size() <= skipped + 1) {
      add_growth(clock, intervals[0].first, intervals.back().second, batches.back().operations, &Reading::live_bytes,
                 counted.heap);
    } else if (const TimedIntervals early = find_last_batch(clock.readings, batches.first(skipped + 1));
               !early.empty()) {
      double operations = 0;
      for (std::size_t i = skipped; i + 1 < batches.size(); ++i) operations += batches[i].operations;
      add_growth(clock, early[0].first, intervals[0].first, operations, &Reading::lowest_live_bytes, counted.heap);
    }
    TimedIntervals batch = intervals;
    for (std::size_t left = batches.size(); !batch.empty();) {
      raise_peak(clock, batch, batches[--left].operations, counted.heap);
      if (left <= skipped) break;
      batch = find_last_batch(std::span(clock.readings).first(batch[0].first), batches.first(left));
    }
    return counted;
  }
  return not_found();
}

AllocationCount AllocationLog::count_intervals(double operations, const IntervalFinder& find) const {
  const auto steady_readings = [](const ClockReadings& clock) {
    return clock.readings[0].clock == CLOCK_MONOTONIC ? clock.readings.size() : 0;
  };
  const auto clock = std::ranges::max_element(clocks_, {}, steady_readings);
  if (clock == clocks_.end() || steady_readings(*clock) < 2) return not_found();
  const TimedIntervals intervals = find(clock->readings);
  AllocationCount count = count_in(*clock, intervals, operations);
  if (intervals.size() > 1 && count.problem == AllocationCount::Problem::none) {
    const double all_but_one = operations * (1 - 1 / double(intervals.size()));
    add_growth(*clock, intervals[0].first, intervals.back().first, all_but_one, &Reading::lowest_live_bytes,
               count.heap);
    // The first sample may have had no warm-up.
    raise_peak(*clock, {intervals.begin() + 1, intervals.end()}, all_but_one, count.heap);
  }
  return intervals.empty() && count.problem == AllocationCount::Problem::none ? not_found() : count;
}

AllocationCount AllocationLog::count_last_interval(double operations, double most_s) const {
  return count_intervals(operations, [&](std::span<const Reading> readings) {
    const std::size_t last = readings.size() - 1;
    return 1e-9 * double(readings[last].ns - readings[last - 1].ns) > most_s ? TimedIntervals()
                                                                             : TimedIntervals{{last - 1, last}};
  });
}

AllocationCount AllocationLog::count_in(const ClockReadings& clock, const TimedIntervals& intervals,
                                        double operations) {
  // Each tool allocates far more often than this while it writes its results.
  constexpr std::uint64_t min_program_calls = 10;
  if (clock.header.program_calls < min_program_calls) {
    return AllocationCount::none_because(AllocationCount::Problem::own_allocator,
                                         "the program has an allocator of its own, and doesn't call malloc");
  }
  std::uint64_t calls = 0, bytes = 0;
  for (const auto& [start, stop] : intervals) {
    calls += clock.readings[stop].calls - clock.readings[start].calls;
    bytes += clock.readings[stop].bytes - clock.readings[start].bytes;
  }
  return {.calls = double(calls) / operations,
          .bytes = double(bytes) / operations,
          .operations = operations,
          .stacks = logged_stacks(clock.process, clock.header.calls, clock.readings, intervals, operations)};
}

// Some tools keep the inputs and results of a whole batch. Between two batches, the heap's lowest level has neither.
void AllocationLog::add_growth(const ClockReadings& clock, std::size_t first, std::size_t last, double operations,
                               std::int64_t Reading::*level, HeapReport& heap) {
  constexpr double error_bytes = 512, resident_error_bytes = 128 << 10;
  const Reading &start = clock.readings[first], &end = clock.readings[last];
  heap.is_out_of_files = end.handles.is_out_of_files != 0;
  heap.figures[files_metric] = heap.figures[sockets_metric] = {0, operations};
  heap.figures[end.handles.is_newest_a_socket != 0 ? sockets_metric : files_metric].bytes =
      end.handles.files - start.handles.files;
  heap.figures[threads_metric] = {double(end.handles.threads - start.handles.threads), operations};
  if (clock.header.has_live_bytes == 0) {
    heap.blind_spot = "its allocator has no malloc_usable_size()";
    return;
  }
  Retention& retention = heap.figures[retained_metric] = {double(end.*level - start.*level), operations, error_bytes};
  if (const Reading& earliest = clock.readings[0]; earliest.handles.resident_bytes > 0) {
    std::int64_t top = earliest.live_bytes, top_at_start = top;
    for (std::size_t i = 1; i <= last; ++i) {
      top = std::max(top, clock.readings[i].peak.live_bytes);
      if (i == first) top_at_start = top;
    }
    // The pages of freed blocks stay resident, so a heap that has only reached a higher top explains growth, too.
    const double freed_again = std::max(0.0, double(top - top_at_start) - std::max(0.0, retention.bytes));
    const double growth =
        double(end.handles.resident_bytes - start.handles.resident_bytes) - heap_overhead * freed_again;
    heap.figures[resident_growth] = {growth, operations, resident_error_bytes};
    heap.figures[resident_rise] = {double(end.handles.resident_peak - earliest.handles.resident_bytes)};
    heap.figures[heap_rise] = {double(top - earliest.live_bytes)};
    heap.figures[first_resident] = {double(earliest.handles.resident_bytes)};
  }
  add_live_stacks(
      clock.process, clock.header.calls, start.calls, end.calls,
      [&](const allocation_log::Stack& block) { return outlives(block, end) ? 1 : 0; }, retention);
}

// The log doesn't show where a call begins. If the heap grows during an interval, because the tool keeps the results or
// the calls leak, the last call is the highest, and it began one call's growth below the end.
void AllocationLog::raise_peak(const ClockReadings& clock, const TimedIntervals& intervals, double operations,
                               HeapReport& heap) {
  if (clock.header.has_live_bytes == 0) return;
  const double calls = std::max(1.0, operations / double(intervals.size()));
  const auto top_of = [&](const TimedIntervals::value_type& interval) {
    allocation_log::Peak top = clock.readings[interval.second].peak;
    for (std::size_t i = interval.second; --i > interval.first;) {
      if (clock.readings[i].peak.live_bytes > top.live_bytes) top = clock.readings[i].peak;
    }
    return top;
  };
  const auto height_of = [&](const TimedIntervals::value_type& interval) {
    const std::int64_t start = clock.readings[interval.first].live_bytes;
    const std::int64_t growth = std::max<std::int64_t>(0, clock.readings[interval.second].live_bytes - start);
    // A call that frees its last result before it builds the next one starts from below both ends.
    const std::int64_t lower_end = std::min(start, clock.readings[interval.second].live_bytes);
    const std::int64_t dip = std::max<std::int64_t>(0, lower_end - clock.readings[interval.second].trough_bytes);
    return double(top_of(interval).live_bytes - start - growth + dip) + double(growth) / calls;
  };
  Retention& peak = heap.figures[peak_metric];
  const double known_bytes = peak.bytes;
  double& top_bytes = heap.figures[heap_top].bytes;
  for (const auto& interval : intervals) {
    peak.bytes = std::max(peak.bytes, height_of(interval));
    top_bytes = std::max(top_bytes, double(top_of(interval).live_bytes));
  }
  // The log has the latest stacks, so they come from the last interval that's about as high.
  constexpr double nearly = 0.9;
  if (known_bytes >= nearly * peak.bytes) return;
  const auto latest = *std::find_if(intervals.rbegin(), intervals.rend(),
                                    [&](const auto& interval) { return height_of(interval) >= nearly * peak.bytes; });
  const std::uint64_t top_call = top_of(latest).call;
  const auto share_of = [&](const allocation_log::Stack& block) {
    return outlives(block, clock.readings[latest.second]) ? 1 / calls : block.freed_before > top_call ? 1 : 0;
  };
  peak.stacks.clear();
  add_live_stacks(clock.process, clock.header.calls, clock.readings[latest.first].calls,
                  std::min(top_call + 1, clock.header.calls), share_of, peak);
}

AllocationCount AllocationLog::not_found() const {
  using Problem = AllocationCount::Problem;
  if (clocks_.empty())
    return AllocationCount::none_because(Problem::failed, "the program didn't load the counter, or ended abruptly");
  return AllocationCount::none_because(Problem::unsupported, "its time isn't measured by one thread with one clock");
}

}  // namespace harness
