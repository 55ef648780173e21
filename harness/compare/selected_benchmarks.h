// Chooses the benchmarks of one comparison.
#pragma once

#include "harness/compare/comparison_plan.h"
#include "harness/versions/listed_versions.h"

namespace harness {

// Lists the benchmarks of both sides, selects those that the request asks for, and adds the findings about them. Throws
// Error(usage) if no benchmark matches, if one doesn't support the requested pairing, or if there's nothing to measure.
ListedVersions select_benchmarks(const PlannedComparison& planned, const Policy& policy, Launcher& launcher);

}  // namespace harness
