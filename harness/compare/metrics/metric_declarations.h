// Checks the declared metrics against each other, and against what the benchmarks really report.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/compare/times/sampling.h"

namespace harness {

bool has_declared_metrics(const Task& task);

// Returns a row for each metric that the new version drops or defines in another way.
std::vector<gate::Evidence> edited_metrics(std::span<const Task> tasks);
gate::Evidence dropped_metric(const Series& series);

// Names the declared metrics that no benchmark reports, and those that only the new version reports.
std::vector<Finding> find_unmatched_declarations(std::span<const TimeState> states);

// Names the metrics that an override gives a minimum in a unit that isn't theirs.
std::vector<Finding> find_unfit_minimums(const Policy& policy, std::span<const Verdict> verdicts);

// Returns the warning that a metric couldn't be judged as it was declared.
Finding metric_warning(const Series& series, const std::string& why);

}  // namespace harness
