// Short batches miss rare costs, and the settings that reduce their noise can hide other costs. Each benchmark
// therefore also gets a long pair: one plain, unbroken run of each version. If the long pairs keep disagreeing with the
// short pairs, the short pairs are replaced by long ones.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "harness/compare/runner.h"
#include "harness/compare/time_budget.h"

namespace harness {

// An earlier benchmark in the same process can hide a slowdown, for example by filling a cache. This gives each long
// pair processes of its own, unless starting them all would take too much of the remaining time. Call it before
// plan_long_run().
void isolate_long_runs_if_affordable(std::span<BenchmarkState> states, double left_s);

// Plans the long pair of a benchmark that has just been calibrated, unless a longer run can't show anything new.
void plan_long_run(BenchmarkState& state);
// Returns the task of the long pairs, with their cost according to the latest short pair.
PairedTask planned_long_pairs(const BenchmarkState& state);

// Call this once the short pairs are judged. Returns how many more of `state.long_pairs` have to be measured. If long
// pairs replace the short ones, returns 0, and the benchmark starts again without pairs.
std::size_t check_long_runs(BenchmarkState& state);

// Requests a long pair for suspects that didn't get one during the sequential test, because a confirmation only repeats
// the short batches. The largest slowdowns come first, and most of `left_s` is kept for the confirmation.
std::vector<PairRequest> missing_long_pairs(std::vector<BenchmarkState*> suspects, double left_s);

// Call this when there's no time left for long pairs. A slowdown may fail the gate without them, but not if the long
// pairs so far suggest that only the short batches are slower. A benchmark without any is judged by those of its suite,
// because a setting such as malloc's thresholds usually distorts many benchmarks alike.
void flag_contradicted_slowdowns(std::span<BenchmarkState> states);

// Returns the launches of a long pair, marked as set aside so that code reading the store doesn't mix them with the
// short ones.
std::array<Launch, 2> stored_long_pair(std::span<const Launch> pair);

// Describes how the benchmark was measured, if that's unusual; else returns "".
std::string method_note(const BenchmarkState& state);

}  // namespace harness
