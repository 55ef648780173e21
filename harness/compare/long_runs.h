// Short batches miss rare costs, and the settings that reduce their noise can hide other costs. Each benchmark
// therefore also gets a long pair: one plain, unbroken run of each version. If the long pairs keep disagreeing with the
// short pairs, the short pairs are replaced by long ones.
#pragma once

#include <cstddef>
#include <string>

#include "harness/compare/runner.h"

namespace harness {

// Plans the long pair of a benchmark that has just been calibrated, unless a longer run can't show anything new.
void plan_long_run(BenchmarkState& state);
// Returns the task of the long pairs, with their cost according to the latest short pair.
PairedTask planned_long_pairs(const BenchmarkState& state);

// Call this once the short pairs are judged. Returns how many more of `state.long_pairs` have to be measured. If long
// pairs replace the short ones, returns 0, and the benchmark starts again without pairs.
std::size_t check_long_runs(BenchmarkState& state);

// Returns the launches of a long pair, marked as set aside so that code reading the store doesn't mix them with the
// short ones.
std::array<Launch, 2> stored_long_pair(std::span<const Launch> pair);

// Describes how the benchmark was measured, if that's unusual; else returns "".
std::string method_note(const BenchmarkState& state);

}  // namespace harness
