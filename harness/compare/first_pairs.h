// Begins a session before all of its benchmarks are ready, so that a large slowdown needn't wait for their trials.
#pragma once

#include "harness/compare/runner.h"

namespace harness {

// Gives each benchmark its first pair, and confirms the worst large slowdown. run_session() later goes on from there.
// The whole session has at most `benchmarks`, which share the error rate.
void take_first_pairs(std::span<BenchmarkState> states, std::size_t benchmarks, Launcher& launcher, Random& random,
                      const SessionRule& rule, const SessionEvents& events);

}  // namespace harness
