// Explains why versions take turns instead of sharing a core. There's one finding per reason, however many benchmarks
// it affects.
#pragma once

#include <span>
#include <vector>

#include "harness/pairing/pairs.h"

namespace harness {

class TimeState;  // paired_state.h

std::vector<Finding> core_sharing_notes(std::span<const TimeState> states);

// Warns if other programs used the cores that benchmarks with threads needed. A version that has lost its parallelism
// is then hardly slower than one that still has it.
std::optional<Finding> busy_cores_note(std::span<const TimeState> states, double others_share);

}  // namespace harness
