// Lets a comparison that found a slowdown search for its commit, if the history of the changed line doesn't show it.
#pragma once

#include "harness/compare/comparison_result.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/request.h"

namespace harness {

// Bisects the worst slowdown whose cause has no commit, and adds the commit to its finding. It does nothing unless all
// steps are expected to fit into `limit_s`, if measuring one benchmark takes `measuring_s`, and it gives up at that
// limit. The steps aren't stored, and only an interrupt is thrown.
void bisect_worst_cause(ComparisonResult& result, const Request& request, Tools& tools, double measuring_s,
                        double limit_s);

}  // namespace harness
