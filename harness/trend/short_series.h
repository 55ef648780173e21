// Detects steps in short series, and at the ends of a long history. Both have too few points to estimate the
// distribution of the noise, so a step must be large relative to the noise. The noise is estimated from the points,
// with `noise` as a lower bound, because a handful of points can agree by chance. Sources: Student, "The probable error
// of a mean", 1908; R. Bellman, "On the approximation of curves by line segments using dynamic programming", 1961 (for
// the best fit).
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "harness/trend/steps.h"

namespace trend {

inline constexpr std::size_t few_points = 20;   // longer series use this rule only at their ends
inline constexpr std::size_t shortest_end = 3;  // the minimum length of the first and the last level
inline constexpr double usual_noise = 0.025;    // relative noise between runs; the median of 197 CI histories is 2.7 %

// Returns the steps in at most `few_points` values. Every step must be significant. As elsewhere, an inner level needs
// at least `shortest_segment` points; anything shorter is a spike.
std::vector<Step> find_steps_in_short_series(std::span<const double> values, double noise);

// Adds the steps among the first and last `few_points` of a longer history whose other steps are known. The
// density-based detector needs more points to find such steps. A step that is found from three points is still found as
// more points arrive.
void add_steps_at_ends(std::span<const double> values, double noise, std::vector<Step>& steps);

}  // namespace trend
