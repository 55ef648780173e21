#include "harness/stats/small_sample_intervals.h"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <numeric>
#include <vector>

#include "harness/stats/rank_sum.h"

namespace stats {
namespace {

double sum_of_squared_deviations(std::span<const double> values) {
  const double average = mean(values);
  double sum = 0;
  for (const double value : values) sum += (value - average) * (value - average);
  return sum;
}

// P(T > t) for t >= 0: Abramowitz and Stegun, 26.7.3 and 26.7.4.
double student_upper_tail(std::size_t degrees_of_freedom, double t) {
  const double angle = std::atan(t / std::sqrt(double(degrees_of_freedom))), cosine = std::cos(angle);
  const bool is_odd = degrees_of_freedom % 2 == 1;
  double term = is_odd ? cosine : 1, sum = degrees_of_freedom == 1 ? 0 : term;
  for (std::size_t k = is_odd ? 3 : 2; k + 1 < degrees_of_freedom; k += 2) {
    term *= cosine * cosine * double(k - 1) / double(k);
    sum += term;
  }
  const double within = is_odd ? 2 / std::numbers::pi * (angle + std::sin(angle) * sum) : std::sin(angle) * sum;
  return (1 - within) / 2;
}

}  // namespace

double mean(std::span<const double> values) {
  return std::accumulate(values.begin(), values.end(), 0.0) / double(values.size());
}

double student_quantile_above(std::size_t degrees_of_freedom, double error) {
  double low = 0, high = 1;
  while (student_upper_tail(degrees_of_freedom, high) > error) high *= 2;
  for (int i = 0; i < 60; ++i) {
    const double middle = (low + high) / 2;
    (student_upper_tail(degrees_of_freedom, middle) > error ? low : high) = middle;
  }
  return high;
}

std::optional<MedianInterval> level_interval(std::span<const double> values, double coverage) {
  if (const auto interval = median_interval(values, coverage)) return interval;
  if (values.size() < 2) return std::nullopt;
  if (std::all_of(values.begin(), values.end(), [&](double value) { return value == values[0]; }))
    return MedianInterval{values[0], values[0], coverage};  // logarithms would add a rounding error
  const bool use_log_scale = std::all_of(values.begin(), values.end(), [](double value) { return value > 0; });
  std::vector<double> scaled(values.begin(), values.end());
  if (use_log_scale)
    std::transform(scaled.begin(), scaled.end(), scaled.begin(), [](double value) { return std::log(value); });
  const std::size_t degrees_of_freedom = values.size() - 1;
  const double standard_error =
      std::sqrt(sum_of_squared_deviations(scaled) / double(degrees_of_freedom) / double(values.size()));
  const double middle = mean(scaled),
               half_width = student_quantile_above(degrees_of_freedom, (1 - coverage) / 2) * standard_error;
  if (!use_log_scale) return MedianInterval{middle - half_width, middle + half_width, coverage};
  return MedianInterval{std::exp(middle - half_width), std::exp(middle + half_width), coverage};
}

Interval level_shift(std::span<const double> a, std::span<const double> b, double error) {
  Interval shift = shift_interval(a, b, error);
  const bool is_known = std::isfinite(shift.lo) && std::isfinite(shift.hi);
  if (is_known || a.empty() || b.empty() || a.size() + b.size() < 3) return shift;
  const std::size_t degrees_of_freedom = a.size() + b.size() - 2;
  const double variance = (sum_of_squared_deviations(a) + sum_of_squared_deviations(b)) / double(degrees_of_freedom);
  const double half_width = student_quantile_above(degrees_of_freedom, error) *
                            std::sqrt(variance * (1 / double(a.size()) + 1 / double(b.size())));
  if (!std::isfinite(half_width)) return shift;
  const double middle = mean(b) - mean(a);
  return {middle - half_width, shift.estimate, middle + half_width};
}

}  // namespace stats
