// Uses instruction counts to decide noisy benchmarks: if both versions do the same work, the verdict is `same`.
#pragma once

#include <span>

#include "harness/compare/metrics/counting.h"
#include "harness/compare/times/runner.h"

namespace harness {

// Counts the undecided benchmarks, the likeliest slowdown first, until `context.limit_s` is used up, and sets their
// `does_same_work`. Does nothing if this machine can't count.
void settle_by_counts(std::span<BenchmarkState> states, const CountingContext& context, const Policy& policy,
                      Date today);

}  // namespace harness
