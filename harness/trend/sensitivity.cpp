#include "harness/trend/sensitivity.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "harness/trend/alarm.h"
#include "harness/trend/short_series.h"

namespace trend {
namespace {

constexpr std::size_t max_recent_runs = 3 * few_points;  // more runs would only take longer, not change the answer

}  // namespace

// This works by injection: it makes the newest runs slower, then faster, and runs the detector on each result. Both
// injected changes must be detected, because a real but hidden slowdown would strengthen one and weaken the other.
bool could_miss_large_change(std::span<const double> all, std::optional<double> noise,
                             std::span<const Change> changes) {
  std::vector<double> values;
  for (const double v : all.last(std::min(all.size(), max_recent_runs))) {
    if (std::isfinite(v)) values.push_back(v);
  }
  const std::size_t n = values.size(), newest = n < 2 * shortest_segment ? shortest_end : shortest_segment;
  if (n < fewest_points || std::any_of(values.begin(), values.end(), [](double v) { return v <= 0; })) return false;
  // If a step or a drift was already detected in the newest runs, nothing is hidden.
  const bool is_known = std::any_of(changes.begin(), changes.end(), [&](const Change& c) {
    return c.kind == Class::drift || (c.kind == Class::step && c.position + 2 * shortest_segment > all.size());
  });
  if (is_known) return false;
  const auto is_detected = [&](double factor) {
    std::vector<double> changed = values;
    for (std::size_t i = n - newest; i < n; ++i) changed[i] *= factor;
    const std::vector<Change> found = find_changes(changed, noise);
    return std::any_of(found.begin(), found.end(), [&](const Change& c) {
      return c.kind == Class::step && (c.change > 0) == (factor > 1) && c.lo <= n - newest && n - newest <= c.hi;
    });
  };
  return !is_detected(4.0 / 3) || !is_detected(3.0 / 4);
}

}  // namespace trend
