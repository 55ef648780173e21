// Compares the leaks and the peaks of benchmarks (docs/allocations.md). A clear change always becomes a finding. The
// metric `memory` adds rows for leaks, and the metric `peak` rows for peaks.
#pragma once

#include <optional>
#include <span>

#include "harness/compare/metrics/metric_comparison.h"

namespace harness {

struct HeapResults {
  MetricResults rows = {};
  std::optional<Finding> coverage_note = {};  // names the benchmarks whose language has no peak to compare
};

HeapResults compare_heaps(std::span<const Task> calibrated, const ComparisonContext& context, double limit_s);

}  // namespace harness
