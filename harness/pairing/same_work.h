// Decides from counts whether two versions of a benchmark do the same work, and so take the same time: each function
// executes as many instructions as before, and stalls on memory and branches are unchanged.
#pragma once

#include "harness/pairing/callgrind.h"

namespace harness {

// Takes counts of one operation, with simulated misses. `tolerance` is the relative change in time that matters.
bool is_same_work(const Counts& base, const Counts& head, double tolerance);

}  // namespace harness
