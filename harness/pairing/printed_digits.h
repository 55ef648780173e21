// A script's figures are only as exact as the digits that it prints: 26 ms and 34 ms may both be "0.03 s".
#pragma once

#include <array>
#include <vector>

#include "harness/stats/contrast.h"

namespace harness {

// Sets the contrast's `rounding`. `steps` has the Sample::step of each value of the old and the new version.
void account_for_printed_digits(const std::array<std::vector<double>, 2>& steps, stats::Contrast& values);

}  // namespace harness
