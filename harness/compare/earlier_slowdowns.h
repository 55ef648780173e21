// If a broken base was replaced by an ancestor, a slowdown may have come with the commits in between. This applies only
// the judged change to that ancestor, and accepts each slowdown that doesn't come with it.
#pragma once

#include <span>

#include "harness/versions/measurement_tools.h"
#include "harness/versions/request.h"

namespace harness {

void accept_earlier_slowdowns(std::span<Verdict> verdicts, const Request& request, Tools& tools);

}  // namespace harness
