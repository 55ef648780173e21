// Estimates how long a comparison without a change will take, from the calibration of its benchmarks.
#pragma once

#include <span>

#include "harness/compare/runner.h"

namespace harness {

// `background_share` is the fraction of the cores' time that other programs used during the calibration.
double estimated_duration_s(std::span<const BenchmarkState> states, double background_share);

}  // namespace harness
