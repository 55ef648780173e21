#include "harness/stats/summary.h"

#include <algorithm>
#include <cmath>
#include <limits>
#include <vector>

namespace stats {
namespace {

std::vector<double> sorted(std::span<const double> values) {
  std::vector<double> out(values.begin(), values.end());
  std::sort(out.begin(), out.end());
  return out;
}

}  // namespace

double median(std::span<const double> values) { return quantile(values, 0.5); }

// Selects the two neighbours instead of sorting, which took a fifth of the time of a long history's analysis.
double quantile(std::span<const double> values, double q) {
  if (values.empty()) return std::numeric_limits<double>::quiet_NaN();
  std::vector<double> copy(values.begin(), values.end());
  const double position = q * double(copy.size() - 1);
  const auto below = copy.begin() + std::ptrdiff_t(position);
  std::nth_element(copy.begin(), below, copy.end());
  if (std::isinf(*below) || position == std::floor(position)) return *below;  // Infinity can't be interpolated.
  const double above = below + 1 == copy.end() ? *below : *std::min_element(below + 1, copy.end());
  return *below + (position - std::floor(position)) * (above - *below);
}

double robust_spread(std::span<const double> values) {
  const double middle = median(values);
  std::vector<double> distances;
  for (const double value : values) distances.push_back(std::abs(value - middle));
  return 1.4826 * median(distances);
}

std::optional<MedianInterval> median_interval(std::span<const double> values, double coverage) {
  const std::size_t n = values.size();
  if (n == 0) return std::nullopt;
  // P(fewer than k of n values below the median), k = 1, 2, ...: the binomial tail at 1/2. In logs: the first term of
  // more than 1074 values is less than the smallest number.
  const double trials = double(n), log_of_all = std::lgamma(trials + 1) + trials * std::log(0.5);
  double tail = 0;
  std::optional<std::size_t> best;
  double best_tail = 0;
  for (std::size_t k = 1; k <= n / 2; ++k) {
    const double fewer = double(k - 1);
    tail += std::exp(log_of_all - std::lgamma(fewer + 1) - std::lgamma(trials - fewer + 1));
    if (1 - 2 * tail < coverage) break;
    best = k;
    best_tail = tail;
  }
  if (!best) return std::nullopt;
  const std::vector<double> order = sorted(values);
  return MedianInterval{order[*best - 1], order[n - *best], 1 - 2 * best_tail};
}

}  // namespace stats
