// Estimates a lower bound on the noise of a history without comparing its runs. It uses the variation between the
// processes of each run, plus an allowance for a machine's variation from day to day.
#pragma once

#include <optional>

#include "harness/runs/series_values.h"

namespace trend {

// Returns the minimum relative noise between two runs of the same code. Returns nothing if too few runs have several
// processes, or if a value isn't positive.
std::optional<double> known_noise(const harness::SeriesHistory& history);

}  // namespace trend
