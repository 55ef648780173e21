// Lets a comparison that found a slowdown bisect for the responsible commit, if the history of the changed line doesn't
// identify that commit.
#pragma once

#include "harness/model/comparison_result.h"
#include "harness/versions/measurement_tools.h"
#include "harness/versions/request.h"

namespace harness {

// Bisects the worst slowdown whose cause has no commit, and adds the commit to that slowdown's finding. Does nothing
// unless all steps are expected to fit into `limit_s`, assuming that measuring one benchmark takes `measuring_s`, and
// gives up when the limit is reached. The steps aren't stored. Throws only if the user interrupts it.
void bisect_worst_cause(ComparisonResult& result, const Request& request, Tools& tools, double measuring_s,
                        double limit_s);

}  // namespace harness
