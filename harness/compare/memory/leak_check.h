// Looks for benchmarks whose calls leave more behind in the new version: memory, files, sockets, threads or goroutines.
#pragma once

#include <span>

#include "harness/compare/memory/heap_runs.h"
#include "harness/compare/metrics/metric_comparison.h"

namespace harness {

// Returns at least one row for each benchmark, and a finding for each leak. Once the runner's time is up, only the
// first suspect is followed up.
MetricResults check_for_leaks(std::span<const WatchedBenchmark> benchmarks, const HeapRunner& runner);

}  // namespace harness
