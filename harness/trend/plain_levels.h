// Finds levels that anybody sees in a chart. If a series returns to a level, steps.h may take its two levels for two
// modes of the noise, and then finds no step at all. Real noise with two modes jumps between them often.
#pragma once

#include <span>
#include <vector>

#include "harness/trend/steps.h"

namespace trend {

// Returns the steps if the values consist of at least three long levels that are far apart, and otherwise none.
// The newest one or two values may be anywhere, and so may an outlier that's on none of the levels.
std::vector<Step> find_plain_levels(std::span<const double> values);

}  // namespace trend
