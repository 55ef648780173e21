// Google Benchmark prints a benchmark with repetitions as X_mean, X_median, X_stddev and X_cv, and tools that copy its
// rows keep them as four benchmarks. They are really one benchmark, whose value is the median.
#pragma once

#include "harness/model/model.h"

namespace harness {

// Merges such rows into one sample called X, if they clearly belong together: they have a mean, a median and a smaller
// deviation, from the same number of iterations.
void join_aggregates(Launch& launch);

}  // namespace harness
