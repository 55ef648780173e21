#include "harness/runs/metric_levels.h"

#include <cmath>
#include <map>

namespace harness {

void level_metric(SeriesHistory& history, std::span<const std::string> codes,
                  std::span<const HistoryComparison> comparisons) {
  const Series& series = history.stored.series;
  if (series.exact || !history.reference.empty()) return;
  const std::string key = ratio_key(series);
  const std::string time_key =
      ratio_key({.benchmark = series.benchmark, .version = series.version, .lane = series.lane});
  struct PairedChange {
    std::string base;
    double change;
  };
  std::map<std::int64_t, std::optional<PairedChange>> by_run;
  for (const HistoryComparison& comparison : comparisons) {
    const auto ratio = comparison.ratios.find(key), time = comparison.ratios.find(time_key);
    if (time != comparison.ratios.end() && time->second.runs_unchanged_code)
      by_run[comparison.run] = {comparison.base, 0};
    if (ratio == comparison.ratios.end()) continue;
    // A metric that rose from zero has no ratio, so only its measured value can show the step.
    const bool is_from_zero = ratio->second.change == 0 && ratio->second.verdict != VerdictKind::same;
    by_run[comparison.run] =
        is_from_zero ? std::nullopt : std::optional(PairedChange{comparison.base, ratio->second.change});
  }
  if (by_run.empty()) return;
  std::map<std::string, double> by_commit, by_code;
  for (std::size_t i = 0; i < history.points.size(); ++i) {
    Point& point = history.points[i];
    double value = history.values[i];
    const std::optional<PairedChange>& paired = by_run[point.session];
    if (by_code.contains(codes[i]) && (!paired || codes[i] != codes[i - 1])) {
      value = by_code[codes[i]];
    } else if (paired && by_commit.contains(paired->base)) {
      const double change = (series.better == Better::more ? -1 : 1) * paired->change;
      const double base = by_commit[paired->base];
      value = has_ratios(series.kind) ? base * std::exp(change) : base + change;
    }
    if (value != history.values[i]) point.launches = {history.values[i] = value};
    if (!point.dirty) by_commit[point.commit] = value;
    if (!codes[i].empty()) by_code[codes[i]] = value;
  }
}

}  // namespace harness
