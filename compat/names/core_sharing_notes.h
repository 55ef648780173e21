// Earlier names for the declarations of the header below.
#pragma once

#include "harness/compare/times/core_sharing_notes.h"
#include "harness/compare/times/runner.h"

namespace harness {

std::vector<Finding> core_sharing_notes(std::span<const BenchmarkState> states);
std::optional<Finding> busy_cores_note(std::span<const BenchmarkState> states, double others_share);

inline std::vector<Finding> turns_taken(std::span<const BenchmarkState> states) { return core_sharing_notes(states); }

}  // namespace harness
