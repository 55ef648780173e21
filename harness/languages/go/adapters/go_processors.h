// The number of processors that Go uses if GOMAXPROCS isn't set.
#pragma once

#include <algorithm>
#include <cmath>
#include <cstddef>
#include <optional>

namespace harness {

// From version 1.25 on, Go heeds a container's CPU limit: it rounds that up, and takes at least 2. Older versions would
// start more threads than may run, so they get the same number.
inline std::size_t default_go_processors(std::size_t cores, std::optional<double> cpu_limit) {
  return cpu_limit ? std::min(cores, std::max<std::size_t>(2, std::size_t(std::ceil(*cpu_limit)))) : cores;
}

}  // namespace harness
