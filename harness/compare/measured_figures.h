// The second stage of a comparison measures every figure: times, counts, declared metrics, leaks and peaks.
#pragma once

#include <functional>
#include <optional>
#include <span>

#include "harness/compare/measured_scope.h"
#include "harness/compare/memory/allocation_comparison.h"
#include "harness/compare/memory/heap_comparison.h"
#include "harness/compare/metrics/counting.h"
#include "harness/compare/metrics/metric_comparison.h"

namespace harness {

struct MeasuredFigures {
  PairedResults paired = {};
  CountResults counted = {};
  AllocationResults allocations = {};
  MetricResults metrics = {};
  HeapResults heaps = {};
};

// Whether the benchmark's time is left out, by the options or by a tag. A change can't exempt itself, so both versions
// have to have the tag.
bool skips_time(const Task& task, const ComparisonOptions& options);

// If a signal arrives, `paired.interruption` is set, and the result has what was measured until then.
MeasuredFigures measure_figures(const ComparisonInput& input, const MeasuredScope& scope, const TimeLimit& limit);

// Runs a step that starts processes, unless a signal has come. A signal ends the step, and is stored in `signal`.
void unless_interrupted(std::optional<Error>& signal, const std::function<void()>& step);

}  // namespace harness
