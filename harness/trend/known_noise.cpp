#include "harness/trend/known_noise.h"

#include <algorithm>
#include <cmath>
#include <numbers>

#include "harness/stats/summary.h"

namespace trend {
namespace {

constexpr std::size_t min_process_pairs = 5;             // fewer pairs of processes give no usable estimate
constexpr double median_abs_normal_difference = 0.9539;  // the median of |a - b| for standard normal a and b
constexpr double median_error_factor = 1.2533;           // standard error of a median, relative to that of a mean
// Builds of the same code differ in their layout, and a machine varies more from day to day than it does between
// processes.
constexpr double noise_between_builds = 0.005, noise_between_days = 0.02;
constexpr double day_ns = 86400e9;

}  // namespace

std::optional<double> known_noise(const harness::SeriesHistory& h) {
  const harness::Series& series = h.stored.series;
  if (series.exact) return 0;
  std::vector<double> log_differences;  // between successive processes of a run
  double mean_inverse_count = 0;
  for (const harness::Point& p : h.points) {
    mean_inverse_count += 1 / double(p.launches.size() * h.points.size());
    for (std::size_t i = 0; i < p.launches.size(); ++i) {
      if (!(p.launches[i] > 0) || !std::isfinite(p.launches[i])) return std::nullopt;
      if (i > 0) log_differences.push_back(std::abs(std::log(p.launches[i] / p.launches[i - 1])));
    }
  }
  if (log_differences.size() < min_process_pairs) return std::nullopt;
  const double error = median_error_factor * stats::median(log_differences) / median_abs_normal_difference *
                       std::sqrt(mean_inverse_count);
  const double total_error = h.reference.empty() ? error : error * std::numbers::sqrt2;
  if (series.mode == harness::Mode::insn) return total_error;
  const auto [first, last] = std::minmax_element(
      h.points.begin(), h.points.end(), [](const auto& l, const auto& r) { return l.started_ns < r.started_ns; });
  return std::hypot(total_error,
                    double(last->started_ns - first->started_ns) < day_ns ? noise_between_builds : noise_between_days);
}

}  // namespace trend
