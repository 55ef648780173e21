// Measures how much of a benchmark's noise comes from its code layout. Normal pairs get a new layout each time. A few
// extra pairs with fixed layouts show the noise that remains without that.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "harness/compare/runner.h"
#include "harness/listener.h"

namespace harness {

// Probes the benchmarks whose noise could come from layout, for at most `limit_s` seconds. Records the layout's part in
// each, and returns findings for those that depend on it. The extra pairs go to `keep`, and affect no verdict.
std::vector<Finding> probe_layouts(std::span<BenchmarkState> states, Launcher& launcher, Random& random, double limit_s,
                                   Listener& listener, const std::function<void(std::span<const Launch>)>& keep);

}  // namespace harness
