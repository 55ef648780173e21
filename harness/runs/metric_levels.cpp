#include "harness/runs/metric_levels.h"

#include <algorithm>
#include <cmath>
#include <map>

#include "harness/model/figure.h"

namespace harness {
namespace {

// A count's change is a difference, which only fits the level that its pairs had. Their ratio fits any level.
double level_after(double level, const PairedRatio& paired, const Figure& figure) {
  const auto ratio = figure.scale == Figure::Scale::points ? std::nullopt : figure.ratio(paired.change, paired.base);
  return ratio && level > 0 ? level * *ratio : figure.value_after(level, paired.change);
}

bool is_near_a_run(double value, std::span<const double> runs, std::span<const double> own_launches) {
  constexpr double max_distance = 0.1;
  const auto is_near = [&](double run) { return std::abs(value - run) <= max_distance * std::abs(run); };
  const bool is_among_own =
      !own_launches.empty() && value >= std::ranges::min(own_launches) && value <= std::ranges::max(own_launches);
  return is_among_own || std::ranges::any_of(own_launches, is_near) || std::ranges::any_of(runs, is_near);
}

}  // namespace

void level_metric(SeriesHistory& history, std::span<const std::string> codes,
                  std::span<const HistoryComparison> comparisons) {
  const Series& series = history.stored.series;
  if (series.exact || !history.reference.empty()) return;
  const std::string key = ratio_key(series);
  const std::string time_key =
      ratio_key({.benchmark = series.benchmark, .version = series.version, .lane = series.lane});
  struct PairedChange {
    std::string base;
    PairedRatio ratio;
  };
  std::map<std::int64_t, std::optional<PairedChange>> by_run;
  for (const HistoryComparison& comparison : comparisons) {
    const auto ratio = comparison.ratios.find(key), time = comparison.ratios.find(time_key);
    if (time != comparison.ratios.end() && time->second.runs_unchanged_code)
      by_run[comparison.run] = {comparison.base, {}};
    if (ratio == comparison.ratios.end()) continue;
    // A metric that rose from zero has no ratio, so only its measured value can show the step.
    const bool is_from_zero = ratio->second.change == 0 && ratio->second.verdict != VerdictKind::same;
    by_run[comparison.run] = is_from_zero ? std::nullopt : std::optional(PairedChange{comparison.base, ratio->second});
  }
  if (by_run.empty()) return;
  const std::vector<double> measured = history.values;
  std::map<std::string, double> by_commit, by_code;
  for (std::size_t i = 0; i < history.points.size(); ++i) {
    Point& point = history.points[i];
    double value = history.values[i];
    const std::optional<PairedChange>& paired = by_run[point.session];
    if (by_code.contains(codes[i]) && (!paired || codes[i] != codes[i - 1])) {
      value = by_code[codes[i]];
    } else if (paired && by_commit.contains(paired->base)) {
      const double estimate = level_after(by_commit[paired->base], paired->ratio, Figure(series));
      if (is_near_a_run(estimate, measured, point.launches)) value = estimate;
    }
    if (value != history.values[i]) point.launches = {history.values[i] = value};
    if (!point.dirty) by_commit[point.commit] = value;
    if (!codes[i].empty()) by_code[codes[i]] = value;
  }
}

}  // namespace harness
