// The first step of a gate lists the comparisons that it has to pass. The new version is compared with base, and then
// with the last release. If the change edits its own benchmarks, each of these may take two comparisons.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "harness/compare/comparison.h"
#include "harness/compare/edited_benchmarks.h"

namespace harness {

struct PlannedComparison {
  Request request;
  VersionPair sides;
  std::string release = {};  // base's name, if base is the last release
  EditedBenchmarks edited = {};
  std::optional<Error> problem = {};  // why the release can't be compared
};

// Returns the comparisons with one old version: as committed, with the new version's benchmark files on both sides, or
// both in that order. It builds what they need.
std::vector<PlannedComparison> plan_comparisons(PlannedComparison as_committed, Tools& tools);

// Measures the comparisons, concludes, and stores the result.
ComparisonResult run_plan(std::span<const PlannedComparison> plan, Tools& tools, const ComparisonOptions& options);

}  // namespace harness
