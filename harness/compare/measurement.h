// The second step of a gate measures one comparison. It finds each benchmark's verdict, but knows no exit code.
#pragma once

#include "harness/compare/comparison_plan.h"
#include "harness/compare/conclusion.h"

namespace harness {

// Opens `session`, and stores launches in it. The caller stores the verdicts and ends the session. `earlier` has the
// comparisons of this gate so far. If a signal arrives after something was measured, the result says so.
MeasuredComparison measure_comparison(const PlannedComparison& planned, std::span<const MeasuredComparison> earlier,
                                      const ComparisonOptions& options, Tools& tools,
                                      std::unique_ptr<OpenSession>& session);

}  // namespace harness
