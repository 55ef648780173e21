// Counts the bytes that JavaScript benchmarks allocate. The hooks do the counting (hooks/allocations.mjs), and report
// the result as an additional sample.
#include <algorithm>
#include <span>
#include <string>
#include <vector>

#include "harness/process/memory/allocation_counter.h"
#include "harness/support/whole_file.h"

namespace harness::node_allocations {
namespace {

std::string prepare_counting(const CountingJob& job, Command& command) {
  if (job.retention_s > 0 && job.finds_functions) command.added["SWARMPERF_RETAINING_STACKS"] = job.folder + "/stacks";
  command.added["SWARMPERF_HEAP_BYTES"] = "1";
  return "";
}

AllocationCount count_launch(const Launch& launch) {
  // V8 may report its heap in blocks, and it allocates a little for itself while the benchmark runs.
  constexpr double block_bytes = 32 << 10, overhead_share = 0.01;
  const auto sample =
      std::ranges::find_if(launch.samples, [](const Sample& one) { return one.series.metric == "allocated bytes"; });
  if (sample == launch.samples.end())
    return AllocationCount::none_because(AllocationCount::Problem::failed, "its tool runs it in another way");
  const double bytes = sample->values.at(0), operations = std::max(1.0, double(sample->iterations));
  return {.bytes = bytes,
          .operations = operations,
          .bytes_error = std::max(block_bytes / operations, overhead_share * bytes)};
}

std::vector<AllocationCount> read_counts(const CountingJob& job, const Command& /*command*/,
                                         std::span<const Launch> launches) {
  std::vector<AllocationCount> counts;
  counts.reserve(launches.size());
  for (const Launch& launch : launches) {
    AllocationCount& count =
        counts.emplace_back(job.retention_s > 0 ? reported_retention(launch) : count_launch(launch));
    if (count.heap.figures.contains(retained_metric))
      count.heap.figures[retained_metric].stacks =
          parse_retaining_stacks(whole_file(job.folder + "/stacks").value_or(""));
  }
  return counts;
}

// Counting is only done on request, because the counts need a full warm-up, which would make each gate much longer.
AllocationCounter counter_for(SuiteKind kind) {
  return {.kind = kind,
          .seconds = 0.1,
          .prepare = prepare_counting,
          .read = read_counts,
          .is_only_on_request = true,
          .has_peaks = false};
}

const AllocationCounterRegistration benchmarkjs(counter_for(SuiteKind::benchmarkjs));
const AllocationCounterRegistration mitata(counter_for(SuiteKind::mitata));
const AllocationCounterRegistration tinybench(counter_for(SuiteKind::tinybench));
const AllocationCounterRegistration vitest(counter_for(SuiteKind::vitest));

}  // namespace
}  // namespace harness::node_allocations
