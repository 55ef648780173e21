// Chooses which benchmarks to measure when time is short. Those that can be decided quickly come before those that
// would use up all the time and still be undecided.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

namespace harness {

// Takes the time needed to decide each benchmark (infinity if it can't be decided), and returns which ones to continue:
// as many as fit into `left_s`, the cheapest first. If none fits, only one is chosen. A benchmark with a higher
// `urgent` value comes first, whatever it costs.
std::vector<bool> affordable(std::span<const double> costs_s, double left_s, std::span<const double> urgent = {});

// How long it takes to decide a benchmark, if its processes can measure others, too.
struct Cost {
  double own_s = 0;        // infinity if it can't be decided
  double start_s = 0;      // process start-up; the first benchmark of a launch pays for all
  std::size_t launch = 0;  // the same number for benchmarks that share processes
  double urgent = 0;
};
// Chooses among such benchmarks in the same way. If none can be decided, it chooses one only if `begins_one`.
std::vector<bool> affordable_together(std::span<const Cost> costs, double left_s, bool begins_one = true);

}  // namespace harness
