// Compares the metrics that benchmarks report, other than times (docs/allocations.md). If the policy has the metric
// `declared`, each one that the base declares gets a verdict. Any other clear change becomes a finding. The rule and
// the loop of pairs are those of the times (sampling.h).
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "harness/compare/times/paired_measurement.h"

namespace harness {

struct MetricResults {
  std::vector<gate::Evidence> evidence;
  std::vector<Finding> findings;
};

// `selected` also has the benchmarks that weren't measured. New pairs may take up to `limit_s`. `skips_metric` may
// be empty.
MetricResults compare_metrics(std::span<const TimeState> states, std::span<const Task> selected,
                              const ComparisonContext& context, double limit_s,
                              const std::function<bool(const Series&)>& skips_metric);

// Estimates the declared metrics from the pairs that the benchmarks have had, and confirms nothing.
std::vector<gate::Evidence> estimate_metrics(std::span<const TimeState> states, const Policy& policy);

}  // namespace harness
