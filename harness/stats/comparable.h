// The estimator that turns the batches of a launch into the one value that a pair is compared by.
#pragma once

#include <array>

#include "harness/model.h"

namespace stats {

// For a launch whose counterpart ran at another time. A disturbance, such as a neighbour that empties the caches, only
// ever adds to a thread's CPU time. That's therefore compared by the lower quartile of its batches, and everything else
// by their median.
double comparable(const harness::Sample& sample);

// For two launches that ran together: the median of the ratios of batches that were measured at the same time. A core
// that is slow for a second, because the host shares it, slows down both.
std::array<double, 2> comparable(const harness::Sample& base, const harness::Sample& head);

}  // namespace stats
