// Counts the allocations of Google Benchmark, and of other native suites that follow the suite protocol.
#include <algorithm>

#include "harness/languages/cpp/adapters/cpp_allocations.h"
#include "harness/process/memory/allocation_counter.h"
#include "harness/process/memory/allocation_log.h"

namespace harness::google_allocations {
namespace {

// Google Benchmark always reports CPU time, and benchmarks rarely read that clock themselves. Other suites might not
// report CPU time.
AllocationCount count_launch(const AllocationLog& log, const Launch& launch) {
  AllocationCount count = AllocationCount::none_because(
      AllocationCount::Problem::unsupported, "it reports aggregates only, so the number of iterations is unknown");
  if (launch.has_medians) return count;
  for (const bool is_cpu_time : {true, false}) {
    const auto times = std::ranges::find_if(launch.samples, [&](const Sample& sample) {
      return sample.series.metric == "time" && (sample.series.clock != wall_clock) == is_cpu_time;
    });
    if (times != launch.samples.end() && count.problem == AllocationCount::Problem::unsupported)
      count = log.count(batches_of(*times), is_cpu_time);
  }
  return count;
}

std::vector<AllocationCount> read_counts(const CountingJob& job, const Command& /*command*/,
                                         std::span<const Launch> launches) {
  const AllocationLog log(job);
  std::vector<AllocationCount> counts;
  for (const Launch& launch : launches)
    counts.push_back(job.listing.reports_retention ? reported_retention(launch) : count_launch(log, launch));
  return counts;
}

std::string prepare_counting(const CountingJob& job, Command& command) {
  return job.listing.reports_retention ? "" : start_allocation_log(job, command);
}

ALLOCATION_COUNTER({.kind = SuiteKind::benchmark,
                    .seconds = 0.003,
                    .prepare = prepare_counting,
                    .read = read_counts,
                    .chooses_operations = true,
                    .library_prefixes = cpp_library_prefixes()});

}  // namespace
}  // namespace harness::google_allocations
