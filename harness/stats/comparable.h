// Reduces the batches of a launch to the single value that's used to compare a pair.
#pragma once

#include <array>

#include "harness/model.h"

namespace stats {

// For a launch whose counterpart ran at another time. A disturbance, such as a neighbour that empties the caches, only
// ever adds to a thread's CPU time. CPU time is therefore represented by the lower quartile of the batches, and every
// other metric by the median.
double comparable(const harness::Sample& sample);

// For two launches that ran together: the median of the ratios of batches that were measured at the same time. If the
// core slows down for a second because the host shares it, both launches are affected equally.
std::array<double, 2> comparable(const harness::Sample& base, const harness::Sample& head);

}  // namespace stats
