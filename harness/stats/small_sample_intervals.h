// Confidence intervals for a typical launch, and for the difference between two builds, from as few as two launches.
// Order statistics work for any noise, but need six launches, or four against four. With fewer, normal noise is assumed
// (Student, "The probable error of a mean", 1908). In simulations with three launches, or up to six if they vary
// widely, the coverage is 93 to 96 %, whether or not a tenth of the launches are slowed by five standard deviations.
#pragma once

#include <optional>
#include <span>

#include "harness/stats/signed_rank.h"
#include "harness/stats/summary.h"

namespace stats {

// Returns NaN for an empty sample.
double mean(std::span<const double> values);

// Returns the value that Student's t exceeds with probability `error`. It needs at least one degree of freedom.
double student_quantile_above(std::size_t degrees_of_freedom, double error);

// Like median_interval(), but falls back to Student's t, on a log scale if all values are positive. Returns nothing for
// fewer than two values.
std::optional<MedianInterval> level_interval(std::span<const double> values, double coverage);

// Like shift_interval(), but falls back to Student's t if the interval is infinite. With one value per side, the
// interval stays infinite.
Interval level_shift(std::span<const double> a, std::span<const double> b, double error);

}  // namespace stats
