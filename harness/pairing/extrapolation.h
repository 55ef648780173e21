// Extrapolates the remaining time of a series of similar steps.
#pragma once

#include <cstddef>
#include <limits>

namespace harness {

// Returns seconds, or infinity until the first step is done.
inline double extrapolate_left_s(double elapsed_s, std::size_t done, std::size_t all) {
  if (done == 0) return std::numeric_limits<double>::infinity();
  return elapsed_s / double(done) * double(all - done);
}

}  // namespace harness
