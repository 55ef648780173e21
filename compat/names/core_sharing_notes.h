// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/times/core_sharing_notes.h"

namespace harness {

inline std::vector<Finding> turns_taken(std::span<const BenchmarkState> states) { return core_sharing_notes(states); }

}  // namespace harness
