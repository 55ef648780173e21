// Time goes where it decides most: when it is short, benchmarks that a little of it decides come before those that
// would swallow all of it and stay open.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

namespace harness {

// Given what it would take to decide each benchmark (infinity where nothing would), returns which ones to go on with in
// the time that is left: as many as can be decided, the cheapest first. If none can, only the first one is chosen.
// A benchmark that is `urgent`, by a number above 0, comes before those that are less so, whatever it costs.
std::vector<bool> affordable(std::span<const double> costs_s, double left_s, std::span<const double> urgent = {});

// How long it takes to decide a benchmark, if its processes can measure others, too.
struct Cost {
  double own_s = 0;        // infinity where nothing would decide it
  double start_s = 0;      // for the starts of its processes: the first benchmark of a launch pays for all
  std::size_t launch = 0;  // the same number for benchmarks that share processes
  double urgent = 0;
};
// Chooses among such benchmarks in the same way. If none can be decided, it chooses one only if `begins_one`.
std::vector<bool> affordable_together(std::span<const Cost> costs, double left_s, bool begins_one = true);

}  // namespace harness
