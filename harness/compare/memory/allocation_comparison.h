// Compares the allocations of two versions, after their times (docs/allocations.md). A clear change always becomes a
// finding. If the policy has the metric `allocations`, each benchmark also gets a verdict on its allocations.
#pragma once

#include <span>
#include <utility>
#include <vector>

#include "harness/compare/times/paired_measurement.h"

namespace harness {

struct AllocationInput {
  std::span<const TimeState> timed;  // used if time is a metric
  std::span<const Task> selected;    // used otherwise
  double timing_s = 0;               // how long the timing step took
  double left_s = 0;                 // seconds until the time limit
};

struct AllocationResults {
  std::vector<Finding> findings;
  std::vector<std::pair<Series, AllocationChange>> changes;  // only the clear ones
  std::vector<Task> growing;                                 // These benchmarks allocated more in every pair.
  std::vector<Task> retaining;                               // These may leak.
};

// Adds the verdicts' evidence. If `evidence` has Valgrind's counts of allocations, they're
// kept unless the new counts replace them.
AllocationResults compare_allocations(const AllocationInput& input, const ComparisonContext& context,
                                      std::vector<gate::Evidence>& evidence);

}  // namespace harness
