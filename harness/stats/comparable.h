// Reduces the batches of a launch to the single value that's used to compare a pair.
#pragma once

#include <array>

#include "harness/model/model.h"

namespace stats {

// Returns the value of a launch whose counterpart ran at a different time. A disturbance, such as a neighbour that
// empties the caches, only ever adds to a thread's CPU time. CPU time is therefore represented by the lower quartile of
// the batches, and every other metric by the median.
double comparable(const harness::Sample& sample);

// Returns the values of two launches that ran together. Their ratio is the median ratio of the batches that were
// measured at the same time. If the core slows down for a second because the host shares it, both launches are affected
// equally.
std::array<double, 2> comparable(const harness::Sample& base, const harness::Sample& head);

}  // namespace stats
