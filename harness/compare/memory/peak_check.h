// Compares the peak of a call: the most bytes that are alive during it, above those at its start.
#pragma once

#include "harness/compare/memory/heap_runs.h"
#include "harness/compare/metrics/metric_comparison.h"

namespace harness {

// Whether a garbage collector decides this benchmark's peak, so that it shows little about the code.
bool collector_decides_peak(const WatchedBenchmark& benchmark);

// Adds the benchmark's row, and a finding if its peak has clearly changed. Once the runner's time is up, it only
// confirms a change if `results` has none yet.
void check_peak(const WatchedBenchmark& benchmark, const HeapRunner& runner, MetricResults& results);

}  // namespace harness
