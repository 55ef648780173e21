// Measures how much of a benchmark's noise comes from its code layout. Normal pairs get a new layout each time. A few
// extra pairs with fixed layouts show the noise that remains when the layout doesn't change.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "harness/compare/times/runner.h"
#include "harness/model/listener.h"

namespace harness {

// Probes the benchmarks whose noise could come from layout, for at most `limit_s` seconds. Records how much of each
// benchmark's spread is due to layout, and returns findings for the benchmarks that depend on layout. The extra pairs
// go to `keep`, and affect no verdict.
std::vector<Finding> probe_layouts(std::span<BenchmarkState> states, Launcher& launcher, Random& random, double limit_s,
                                   Listener& listener, const std::function<void(std::span<const Launch>)>& keep);

}  // namespace harness
