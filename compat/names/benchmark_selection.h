// Earlier names for the declarations of the header below.
#pragma once

#include "harness/versions/benchmark_selection.h"

namespace harness {

using Unlisted = UnlistedSuite;
using Matched = MatchedBenchmarks;
inline std::vector<Finding> competitors(const std::vector<std::unique_ptr<Arm>>& arms) {
  return competitor_findings(arms);
}
inline std::vector<Finding> doubled(const std::vector<Task>& tasks) { return duplicate_name_findings(tasks); }
inline void refuse_undirected(const Benchmark& benchmark) { require_metric_direction(benchmark); }

}  // namespace harness
