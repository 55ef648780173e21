// Explains why versions take turns instead of sharing a core. There's one finding per reason, however many benchmarks
// it affects.
#pragma once

#include <span>
#include <vector>

#include "harness/session/runner.h"

namespace harness {

std::vector<Finding> turns_taken(std::span<const Subject> states);

}  // namespace harness
