// If long runs disagree with a benchmark's short batches, the session measures it again, from round 0. Stored launches
// never change, so the replaced ones are set aside here, when they're read.
#pragma once

#include <vector>

#include "harness/model.h"

namespace harness {

// Takes the launches of one session, in the order in which they were added.
std::vector<Launch> with_replaced_set_aside(std::vector<Launch> launches);

}  // namespace harness
