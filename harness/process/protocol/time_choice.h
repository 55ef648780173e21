// The rule that chooses between a benchmark's CPU time and its real time. By default, Google Benchmark reports the CPU
// time of the thread that runs the loop. That leaves out waiting, and the work of other threads and processes. If
// either version spends time in these ways, the benchmark is judged by real time instead.
#pragma once

#include <algorithm>
#include <vector>

#include "harness/stats/summary.h"

namespace harness {

// Returns one thread's CPU time as a share of the real time of the same runs.
inline double cpu_share(const std::vector<double>& cpu_times, const std::vector<double>& real_times) {
  return std::min(1.0, stats::median(cpu_times) / stats::median(real_times));
}

// Whether a version with this share has to be judged by real time.
inline bool needs_real_time(double share) { return share < 0.97; }

}  // namespace harness
