// Decides when a run may stop measuring for a target.
#pragma once

#include <vector>

#include "harness/targets/budget.h"
#include "harness/targets/places.h"

namespace budget {

// Returns the benchmarks for which more processes could decide the target: none if any benchmark clearly misses the
// target, and otherwise all that don't clearly reach it. This test is stricter than evaluate(): a few processes often
// agree by chance, so their interval has to clear the limit by a margin, which shrinks as their number grows.
std::vector<Place> undecided_places(const Budget& budget, const Sources& sources);

}  // namespace budget
