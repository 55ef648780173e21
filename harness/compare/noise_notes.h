// Adds notes on noise and disturbances to the results of a session.
#pragma once

#include <span>
#include <vector>

#include "harness/compare/runner.h"

namespace harness {

// Notes for each benchmark whether a small change is real, where its noise comes from, and whether other programs
// slowed it. Returns findings about disturbed pairs. With `is_one_build`, every difference is noise.
std::vector<Finding> add_noise_notes(std::span<BenchmarkState> states, bool is_one_build);

}  // namespace harness
