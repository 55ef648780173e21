// The one figure that sums up a comparison: the geometric mean of its times. It never decides a verdict.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>

#include "harness/model/model.h"

namespace harness {

// Each ratio is the new time divided by the old one.
struct GeometricMean {
  double ratio = 1, low = 1, high = 1;
  std::size_t count = 0;
};

// Takes each benchmark's own time, or its rate as a time, if it has an interval. One that runs unchanged code counts as
// equal. Returns nothing unless two were measured.
std::optional<GeometricMean> geometric_mean_of(std::span<const Verdict> verdicts);

// Returns "Geometric mean of 9 times: +7.7 % [+6.8 %, +8.6 %]", or "".
std::string geometric_mean_text(std::span<const Verdict> verdicts);

}  // namespace harness
