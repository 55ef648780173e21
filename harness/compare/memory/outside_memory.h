// Checks our count of a heap against the kernel's count of the process's anonymous resident memory. What only the
// kernel sees comes from outside of malloc: from mmap, or from a pool such as Arrow's.
#pragma once

#include <array>
#include <optional>

#include "harness/compare/memory/heap_runs.h"
#include "harness/gate/leak_rule.h"

namespace harness {

inline constexpr const char* outside_note = "the memory comes from outside of malloc";

// Returns each version's growth that its heaps don't explain, or nothing if the kernel's count wasn't read.
std::optional<gate::LeakRun> outside_growth(const HeapRun& run);
// The same for the peak of a call, in bytes.
std::optional<std::array<double, 2>> outside_peaks(const HeapRun& run);

}  // namespace harness
