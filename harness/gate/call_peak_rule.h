// Decides whether the peak of a call has changed, from pairs of runs (docs/allocations.md).
#pragma once

#include <array>
#include <span>

#include "harness/gate/judge.h"

namespace gate {

// One more buffer for a file or a socket shouldn't fail a gate.
inline constexpr double least_peak_change_bytes = 64 << 10;
// These are multiples of the first run's length. If a benchmark appends to an array in each call, its peak depends on
// the number of calls, and so on its speed. The long run reveals that.
inline constexpr std::array<double, 5> peak_run_lengths = {1, 4, 1, 1, 1};

// Takes at least one pair. Returns `open` if it needs the next one, and `suspect` for a peak that's clearly higher.
Call judge_call_peaks(std::span<const double> base, std::span<const double> head, double tolerance, double least_bytes);

}  // namespace gate
