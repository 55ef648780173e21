// Chooses the stacks that are stored with a cause, for its flame graph.
#pragma once

#include <vector>

#include "harness/profile/extra_time.h"

namespace harness {

// The cause's line gets a frame of its own, below its function, so that the graph has a box for exactly the samples
// that its share is about.
std::vector<StackTimes> heaviest_stacks(const ComparedProfiles& profiles, const ExtraTime& found, const Cause& cause);

}  // namespace harness
