#include "harness/runs/metric_levels.h"

#include <cmath>
#include <map>

namespace harness {

void level_metric(SeriesHistory& history, std::span<const std::string> codes,
                  std::span<const HistoryComparison> comparisons) {
  const Series& series = history.stored.series;
  if (series.exact || !history.reference.empty()) return;
  const std::string key = ratio_key(series);
  std::map<std::int64_t, const HistoryComparison*> by_run;
  for (const HistoryComparison& comparison : comparisons) {
    const auto ratio = comparison.ratios.find(key);
    if (ratio == comparison.ratios.end()) continue;
    // A metric that rose from zero has no ratio, so only its measured value can show the step.
    const bool is_from_zero = ratio->second.change == 0 && ratio->second.verdict != VerdictKind::same;
    by_run[comparison.run] = is_from_zero ? nullptr : &comparison;
  }
  if (by_run.empty()) return;
  std::map<std::string, double> by_commit, by_code;
  for (std::size_t i = 0; i < history.points.size(); ++i) {
    Point& point = history.points[i];
    double value = history.values[i];
    const HistoryComparison* const comparison = by_run[point.session];
    if (by_code.contains(codes[i]) && (comparison == nullptr || codes[i] != codes[i - 1])) {
      value = by_code[codes[i]];
    } else if (comparison != nullptr && by_commit.contains(comparison->base)) {
      const double change = (series.better == Better::more ? -1 : 1) * comparison->ratios.at(key).change;
      const double base = by_commit[comparison->base];
      value = has_ratios(series.kind) ? base * std::exp(change) : base + change;
    }
    if (value != history.values[i]) point.launches = {history.values[i] = value};
    if (!point.dirty) by_commit[point.commit] = value;
    if (!codes[i].empty()) by_code[codes[i]] = value;
  }
}

}  // namespace harness
