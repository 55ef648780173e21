// Counts the allocations of Catch2's benchmarks. Catch2 only reports the mean of its samples, minus the cost of reading
// the clock, so the samples can't be found by their times alone. But before it samples each benchmark, Catch2 reads the
// clock at least 10,000 times as a warm-up, and then allocates the list of samples.
#include <algorithm>
#include <cmath>
#include <cstddef>
#include <cstdlib>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "harness/formats/adapters/tool_results.h"
#include "harness/languages/cpp/adapters/cpp_allocations.h"
#include "harness/process/memory/allocation_counter.h"
#include "harness/process/memory/allocation_log.h"

namespace harness::catch2_allocations {
namespace {

using allocation_log::Reading;

// Returns the position of the first reading after each warm-up. The earliest positions come from Catch2's clock
// calibration.
std::vector<std::size_t> readings_after_warm_ups(std::span<const Reading> readings) {
  constexpr std::size_t min_warm_up_readings = 10'000;
  std::vector<std::size_t> positions;
  std::size_t last_allocation = 0;
  for (std::size_t i = 1; i < readings.size(); ++i) {
    if (readings[i].calls == readings[i - 1].calls) continue;
    if (i - last_allocation >= min_warm_up_readings) positions.push_back(i);
    last_allocation = i;
  }
  return positions;
}

// Returns the samples of the benchmark that ran before the last `later_benchmarks`, or an empty list if their mean
// doesn't match the reported mean.
TimedIntervals find_samples(std::span<const Reading> readings, std::size_t later_benchmarks, std::size_t samples,
                            double mean_s) {
  constexpr double max_clock_cost_s = 2e-6, rounding_error = 1e-5;
  const std::vector<std::size_t> starts = readings_after_warm_ups(readings);
  if (later_benchmarks >= starts.size()) return {};
  TimedIntervals intervals;
  double total_s = 0;
  for (std::size_t i = starts[starts.size() - 1 - later_benchmarks]; intervals.size() < samples; i += 2) {
    if (i + 1 >= readings.size()) return {};
    intervals.emplace_back(i, i + 1);
    total_s += 1e-9 * double(readings[i + 1].ns - readings[i].ns);
  }
  const bool matches_mean = std::abs(total_s / double(samples) - mean_s) <= max_clock_cost_s + rounding_error * mean_s;
  return matches_mean ? intervals : TimedIntervals();
}

std::vector<AllocationCount> read_counts(const CountingJob& job, const Command& /*command*/,
                                         std::span<const Launch> /*launches*/) {
  constexpr std::string_view attribute = " samples=\"";
  const std::size_t at = job.output.find(attribute);
  const std::size_t samples =
      at == std::string::npos ? 0 : std::strtoul(&job.output[at + attribute.size()], nullptr, 10);
  // The output also has the benchmarks that only ran because they share a test case with a requested benchmark.
  const std::vector<Sample> means = samples_in(job.output, "catch2");
  const AllocationLog log(job);
  std::vector<AllocationCount> counts;
  counts.reserve(job.benchmarks.size());
  for (const Benchmark& benchmark : job.benchmarks) {
    const auto mean =
        std::ranges::find_if(means, [&](const Sample& one) { return one.series.benchmark == benchmark.suite_name; });
    if (mean == means.end() || samples == 0) {
      counts.push_back(AllocationCount::none_because(AllocationCount::Problem::failed, "Catch2 didn't report it"));
      continue;
    }
    const auto iterations = double(mean->iterations);
    counts.push_back(log.count_intervals(iterations * double(samples), [&](std::span<const Reading> readings) {
      return find_samples(readings, std::size_t(means.end() - mean) - 1, samples, iterations * mean->values.at(0));
    }));
    counts.back().operations = iterations;  // Per-sample allocations are spread over this many operations.
  }
  return counts;
}

ALLOCATION_COUNTER({.kind = SuiteKind::catch2,
                    .seconds = 0.003,
                    .prepare = start_allocation_log,
                    .read = read_counts,
                    .library_prefixes = cpp_library_prefixes()});

}  // namespace
}  // namespace harness::catch2_allocations
