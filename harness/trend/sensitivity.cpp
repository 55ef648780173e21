#include "harness/trend/sensitivity.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "harness/stats/summary.h"
#include "harness/trend/alarm.h"
#include "harness/trend/short_series.h"

namespace trend {
namespace {

constexpr std::size_t max_recent_runs = 3 * few_points;  // older runs only cost time; the answer is the same

}  // namespace

std::optional<double> far_off_end(std::span<const double> values, bool more_is_better,
                                  std::span<const Change> changes) {
  constexpr std::size_t max_new_runs = shortest_segment - 1, steady_runs = 5;
  constexpr double min_share = 0.25;
  // Only the newest level says what's usual, even if the benchmark was once as slow as it is now.
  std::size_t level_begin = 0;
  for (const Change& c : changes) level_begin = c.kind == Class::step ? c.hi : level_begin;
  values = values.subspan(level_begin);
  for (std::size_t count = 1; count <= max_new_runs && count + steady_runs <= values.size(); ++count) {
    const auto earlier = values.first(values.size() - count), newest = values.last(count);
    const auto usual = earlier.last(std::min(earlier.size(), 4 * steady_runs));
    const auto [low, high] = std::ranges::minmax(usual);
    const double gap = more_is_better ? low - std::ranges::max(newest) : std::ranges::min(newest) - high;
    const double min_ranges = count < shortest_end ? 3 : 1;  // Several runs in a row are seldom outliers.
    if (low > 0 && gap > std::max(min_share * high, min_ranges * (high - low)))
      return stats::median(newest) / stats::median(usual) - 1;
  }
  return std::nullopt;
}

// This works by injection: it makes the newest runs slower, then faster, and runs the detector on each result. Both
// injected changes must be detected, because a real but hidden slowdown would strengthen one and weaken the other.
bool could_miss_large_change(std::span<const double> all_values, std::optional<double> noise,
                             std::span<const Change> changes) {
  std::vector<double> values;
  for (const double v : all_values.last(std::min(all_values.size(), max_recent_runs))) {
    if (std::isfinite(v)) values.push_back(v);
  }
  const std::size_t n = values.size(), injected_runs = n < 2 * shortest_segment ? shortest_end : shortest_segment;
  if (n < fewest_points || std::any_of(values.begin(), values.end(), [](double v) { return v <= 0; })) return false;
  // If a step or a drift was already detected in the newest runs, nothing is hidden.
  const bool is_already_detected = std::any_of(changes.begin(), changes.end(), [&](const Change& c) {
    return c.kind == Class::drift || (c.kind == Class::step && c.position + 2 * shortest_segment > all_values.size());
  });
  if (is_already_detected) return false;
  const auto is_detected = [&](double factor) {
    std::vector<double> injected = values;
    for (std::size_t i = n - injected_runs; i < n; ++i) injected[i] *= factor;
    const std::vector<Change> found = find_changes(injected, noise);
    return std::any_of(found.begin(), found.end(), [&](const Change& c) {
      return c.kind == Class::step && (c.change > 0) == (factor > 1) && c.lo <= n - injected_runs &&
             n - injected_runs <= c.hi;
    });
  };
  return !is_detected(4.0 / 3) || !is_detected(3.0 / 4);
}

}  // namespace trend
