// Turns the batches that calibration chose for a benchmark into one unbroken run.
#pragma once

#include "harness/pairing/pairs.h"

namespace harness {

// If both versions make the same number of calls, a much slower one takes at most this many times the planned time.
inline constexpr double max_duration_ratio = 4;

// Whether a longer run of the benchmark may give a different result. Whole programs always run to their end.
bool has_plain_run(const Task& usual);

// Returns the task as one unbroken run of about `seconds`, without any noise reduction.
Task as_plain_run(Task usual, double seconds);

// Like as_plain_run(), but for a run of milliseconds, in which both versions change places often (launcher.cpp).
Task as_short_run(Task usual, double seconds);

// Returns the length that as_plain_run() was given.
double long_run_s(const Task& plain);

// Returns the time to ask a suite for, so that a run in which it chooses its own iterations takes `seconds`.
double min_time_for(const SuiteSpec& suite, double seconds);

// A warm-up ignores Iterations(), and a benchmark with a fixed count may have allocated data for only that many
// iterations.
inline bool has_fixed_iterations(const Benchmark& benchmark) {
  return benchmark.suite_name.find("/iterations:") != std::string::npos;
}

}  // namespace harness
