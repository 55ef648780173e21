// A benchmark's first pairs may show a slowdown that long runs, or runs in processes of its own, then overrule. Its row
// doesn't say `slower`, so a finding says what was seen.
#pragma once

#include <span>
#include <vector>

#include "harness/compare/times/sampling.h"

namespace harness {

std::vector<Finding> find_overruled_slowdowns(PairedStates states);

}  // namespace harness
