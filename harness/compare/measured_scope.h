// The first stage of a comparison finds out which of the selected benchmarks have to be measured.
#pragma once

#include <limits>
#include <optional>
#include <vector>

#include "harness/compare/comparison.h"
#include "harness/compare/diagnostics.h"
#include "harness/compare/times/paired_measurement.h"
#include "harness/impact/impact_analysis.h"
#include "harness/versions/listed_versions.h"

namespace harness {

// All stages of a comparison read these inputs, and none changes them.
struct ComparisonInput {
  const ComparisonContext& context;
  const ComparisonOptions& options;
  const ListedVersions& listed;

  const std::vector<Task>& selected() const { return listed.matched.tasks; }
  bool is_timed() const { return measures_time(context.policy.metrics); }
  bool judges(Metric metric) const { return has_metric(context.policy.metrics, metric); }
  bool is_history() const { return !options.history_role.empty(); }
  // Whether it has two versions, and all their benchmarks.
  bool is_whole() const { return context.request.pair.empty() && options.shard.of == 1; }
  std::size_t max_cores() const {
    return context.request.measuring.cores.value_or(std::numeric_limits<std::size_t>::max());
  }
};

struct MeasuredScope {
  std::vector<Task> tasks;                     // These need pairs.
  ImpactAnalysis impact;                       // It has the rows of the benchmarks that run unchanged code.
  std::vector<gate::Evidence> unmatched = {};  // Only one version has these benchmarks, or another shard.
  Diagnostics notes = {};
  std::vector<Finding> coverage_notes = {};
  std::optional<Finding> ungated = {};  // names the benchmarks that the gate's tags leave out
  std::optional<double> budget_s = {};  // the rest of the user's time limit, after the trials
};

MeasuredScope find_scope(const ComparisonInput& input);

}  // namespace harness
