// The number of processors that Go uses if GOMAXPROCS isn't set.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <optional>

namespace harness {

// Since version 1.25, Go respects a container's CPU limit: it rounds the limit up, and uses at least 2 processors.
// Older versions would start more threads than can run, so swarmperf gives them the same number.
inline std::size_t default_go_processors(std::size_t cores, std::optional<double> cpu_limit) {
  return cpu_limit ? std::min(cores, std::max<std::size_t>(2, std::size_t(std::ceil(*cpu_limit)))) : cores;
}

}  // namespace harness
