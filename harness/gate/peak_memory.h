// Judges the peak memory of whole programs. The kernel reports it for every launch, and it hardly depends on the
// machine's load. All launches of one version are therefore compared with all launches of the other, without pairing.
#pragma once

#include <optional>
#include <vector>

#include "harness/config/policy.h"
#include "harness/gate/verdict.h"
#include "harness/model/model.h"

namespace gate {

// Returns the peak memory of a launch that ran one whole program; nothing if it's unknown or includes a suite's memory.
std::optional<harness::Sample> peak_of(const harness::Launch& launch);

// Judges each benchmark of a session with one test, corrected for multiple comparisons.
std::vector<Evidence> judge_peaks(std::vector<Contrast> peaks, const harness::Policy& policy);

}  // namespace gate
