// Looks for benchmarks whose calls retain more memory in the new version (docs/allocations.md).
#pragma once

#include <span>

#include "harness/compare/metric_comparison.h"

namespace harness {

// Returns why the heap of such a suite can't be watched, or "".
std::string why_no_leak_check(const Task& task);

// A leak always becomes a finding. If the policy has the metric `memory`, each benchmark also gets a verdict, or is
// named in a warning. After `limit_s`, only the first suspect is followed up.
MetricResults check_for_leaks(std::span<const Task> calibrated, const ComparisonContext& context, double limit_s);

}  // namespace harness
