// Estimates how long the rest of a comparison will take, for its plan and its progress line.
#pragma once

#include <span>

#include "harness/compare/times/sampling.h"

namespace harness {

// A benchmark with short runs needs a pair first. Its calibration can't show how much of the overhead shrinks with
// the run, or is shared by all benchmarks of a process.
bool can_estimate_duration(std::span<const TimeState> states);

// Returns the seconds that are left if no benchmark is noisier than it used to be. `background_share` is the fraction
// of the cores' time that other programs use.
double estimated_duration_s(PairedStates states, double background_share,
                            const SamplingRule& rule = {.is_thorough = true});

}  // namespace harness
