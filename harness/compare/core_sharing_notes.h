// Explains why versions take turns instead of sharing a core. There's one finding per reason, however many benchmarks
// it affects.
#pragma once

#include <span>
#include <vector>

#include "harness/compare/runner.h"

namespace harness {

std::vector<Finding> core_sharing_notes(std::span<const BenchmarkState> states);

}  // namespace harness

#include "compat/names/core_sharing_notes.h"
