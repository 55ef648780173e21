#include "harness/trend/metric_steps.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "harness/model/figure.h"

namespace trend {

std::size_t add_confirmed_metric_steps(const harness::SeriesHistory& history,
                                       std::span<const harness::HistoryComparison> comparisons,
                                       std::vector<Change>& changes) {
  using namespace harness;
  constexpr double confirmation_error = 0.01;
  const Series& series = history.stored.series;
  if (!has_confirmed_steps_only(series)) return 0;
  const Figure figure(series);
  const std::string key = ratio_key(series);
  std::map<std::size_t, double> steps;
  for (const HistoryComparison& comparison : comparisons) {
    const auto ratio = comparison.ratios.find(key);
    if (ratio == comparison.ratios.end() || !ratio->second.is_confirmed || ratio->second.verdict == VerdictKind::same)
      continue;
    // On a pool of machines, this one's previous point may be older than the comparison's base.
    const auto head = std::ranges::find(history.points, comparison.head, &Point::commit);
    if (head != history.points.begin() && head != history.points.end())
      steps[std::size_t(head - history.points.begin())] = figure.turned(ratio->second.change);
  }
  std::erase_if(changes, [&](const Change& c) {
    return c.kind != Class::drift && steps.lower_bound(c.lo) != steps.upper_bound(c.hi);
  });
  for (auto [at, change] : steps) {
    const double before = history.values[at - 1], after = history.values[at];
    if (const double drawn = figure.turned(figure.change(before, after)); std::isfinite(drawn)) change = drawn;
    changes.push_back({Class::step, at, at, at, history.values.size(), before, after, change, confirmation_error});
  }
  std::ranges::stable_sort(changes, {}, &Change::position);
  return steps.size();
}

}  // namespace trend
