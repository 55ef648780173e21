#include "harness/report/history_chart.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>

#include "harness/config/policy.h"
#include "harness/report/fixed_point.h"
#include "harness/report/json_helpers.h"
#include "harness/runs/anchored_history.h"
#include "harness/stats/summary.h"
#include "harness/text/metric_direction.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"

namespace page {
namespace {

using namespace harness;

constexpr double missing_value = std::numeric_limits<double>::quiet_NaN();

// Returns the absolute values, even if changes are detected relative to a reference implementation.
std::vector<double> medians_of(const SeriesHistory& h) {
  std::vector<double> out;
  for (const Point& p : h.points) out.push_back(stats::median(p.launches));
  return out;
}

json line_of(const SeriesHistory& h, const TimeAxis& axis, const FixedPoint& encoder) {
  constexpr double coverage = 0.95;
  std::vector<std::size_t> positions;
  for (const Point& p : h.points) positions.push_back(axis.position(p.session).value_or(0));
  const auto [first, last] = std::minmax_element(positions.begin(), positions.end());
  const std::vector<double> medians = medians_of(h);
  std::vector<double> values(*last - *first + 1, missing_value);
  for (std::size_t i = 0; i < positions.size(); ++i) values[positions[i] - *first] = medians[i];
  json spread = json::array();
  bool has_spread = false;
  for (std::size_t i = 0; i < h.points.size(); ++i) {
    const json middle = encoder.of(medians[i]);
    if (middle.is_null()) continue;
    auto interval = stats::median_interval(h.points[i].launches, coverage);
    if (const auto ratio = h.anchored ? h.anchored->points[i] : std::nullopt) {
      interval.emplace();
      interval->lo = medians[i] * std::exp(-ratio->below);
      interval->hi = medians[i] * std::exp(ratio->above);
    }
    const json low = interval ? encoder.of(interval->lo) : json(), high = interval ? encoder.of(interval->hi) : json();
    const bool has_interval = low.is_number() && high.is_number();
    const auto encoded_median = middle.get<std::int64_t>();
    spread.push_back(has_interval ? encoded_median - low.get<std::int64_t>() : 0);
    spread.push_back(has_interval ? high.get<std::int64_t>() - encoded_median : 0);
    has_spread = has_spread || has_interval;
  }
  json out = {
      {"machine", visible(h.stored.series.machine_class)}, {"from", *first}, {"values", encoder.differences(values)}};
  if (has_spread) out["spread"] = std::move(spread);
  return out;
}

// Adds the times as they were measured, and marks the points at which the line may not mean the same as before.
void add_anchored_facts(const SeriesHistory& h, const TimeAxis& axis, const FixedPoint& encoder, json& chart) {
  chart["scaled_to"] = visible(h.stored.series.machine_class);
  for (SeriesHistory measured : h.anchored->absolute) {
    std::erase_if(measured.points, [&](const Point& p) { return !axis.position(p.session); });
    if (!measured.points.empty()) chart["absolute"].push_back(line_of(measured, axis, encoder));
  }
  for (std::size_t i = 0; i < h.points.size(); ++i) {
    const std::optional<AnchoredPoint>& point = h.anchored->points[i];
    if (!point || !(point->is_edited || point->is_unlinked)) continue;
    chart["marks"].push_back(
        {axis.position(h.points[i].session).value_or(0),
         point->is_unlinked ? "not comparable with the point before" : "the benchmark was edited"});
  }
}

json change_of(const ChangePoint& c, const SeriesHistory& h, const TimeAxis& axis, const FixedPoint& encoder) {
  const Series& series = h.stored.series;
  const bool is_variance_change = c.kind == ChangeKind::variance,
             is_absolute = c.reference.empty() && !is_variance_change;
  const std::string text = is_variance_change ? fmt::format("noise x{:.2f}", std::exp(c.change))
                                              : change_text(c.change, series, c.reference.empty() ? c.before : 0);
  const std::size_t at = axis.position(c.session).value_or(0);
  const std::size_t end = c.end_session ? axis.position(*c.end_session).value_or(at) : axis.size() - 1;
  return {{"at", at},
          {"to", std::max(at, end)},
          {"kind", c.kind},
          {"tone", is_variance_change || !direction_of(series) ? ""
                   : c.change > 0                              ? worse
                                                               : better},
          {"text", text},
          {"before", is_absolute ? encoder.of(c.before) : json(nullptr)},
          {"after", is_absolute ? encoder.of(c.after) : json(nullptr)},
          {"words", is_variance_change
                        ? text
                        : fmt::format("{}: {} → {}", text, level_text(c.before, c.reference, shown_unit(series)),
                                      level_text(c.after, c.reference, shown_unit(series)))}};
}

// Changes of times and rates are shown as a percentage of the old value. Changes of fractions and counts are shown as
// differences.
bool has_relative_changes(const Series& series) {
  return has_ratios(series.kind) || (series.kind == MetricKind::count && is_rate(series.unit));
}

// A difference between two fractions is shown in percentage points.
double displayed_difference(double difference, const Series& series) {
  return series.kind == MetricKind::share ? 100 * difference : difference;
}

// Estimates how much two runs can differ without a change, in the unit in which changes are shown. For normal noise,
// 4.5 times the median difference between consecutive runs is three standard deviations of that difference, and the
// median is robust to a single step. Returns null for a short history.
json noise_of(const std::vector<double>& values, const Series& series) {
  constexpr std::size_t min_steps = 10;
  std::vector<double> steps;
  for (std::size_t i = 1; i < values.size(); ++i) {
    const double step =
        std::abs(has_relative_changes(series) ? 100 * (values[i] / values[i - 1] - 1)
                                              : displayed_difference(values[i] - values[i - 1], series));
    if (std::isfinite(step)) steps.push_back(step);
  }
  return steps.size() < min_steps ? json(nullptr) : rounded(4.5 * stats::median(steps));
}

}  // namespace

json chart_of(std::vector<const SeriesHistory*> histories, const ReportData& report, const TimeAxis& axis) {
  std::vector<double> all_medians;
  for (const SeriesHistory* h : histories) {
    const std::vector<double> medians = medians_of(*h);
    all_medians.insert(all_medians.end(), medians.begin(), medians.end());
  }
  std::stable_sort(histories.begin(), histories.end(), [](const auto* a, const auto* b) {
    return trend::when_ns(a->points.back()) < trend::when_ns(b->points.back());
  });
  const SeriesHistory& newest = *histories.back();
  const Series& series = newest.stored.series;
  const FixedPoint encoder(all_medians, shown_unit(series));
  const std::vector<double> values = medians_of(newest);
  json out = {{"better", direction_of(series) ? json(series.better) : json("")},
              {"value", value_text(values.back(), shown_unit(series))},
              {"noise", noise_of(values, series)},
              {"lines", json::array()},
              {"changes", json::array()}};
  encoder.describe(out);
  if (!has_relative_changes(series)) {
    out["difference"] = {{"times", rounded(displayed_difference(encoder.step(), series))},
                         {"unit", visible(change_quantity(1, series, 0).unit)}};
  }
  constexpr double max_limit_factor = 3;  // a limit above this multiple of the largest value would flatten the line
  for (const TargetLimit& limit : report.limits) {
    const bool applies = limit.benchmark == series.benchmark && limit.lane == series.lane && series.impl == own_impl;
    if (applies && limit.maximum <= max_limit_factor * *std::max_element(all_medians.begin(), all_medians.end()))
      out["limits"].push_back({encoder.of(limit.maximum), limit.text});
  }
  const ChangePoint* last_lasting_change = nullptr;
  for (const SeriesHistory* h : histories) {
    out["lines"].push_back(line_of(*h, axis, encoder));
    if (h->anchored) add_anchored_facts(*h, axis, encoder, out);
    for (const ChangePoint& c : report.trends.changes) {
      if (c.series != h->stored.id) continue;
      out["changes"].push_back(change_of(c, *h, axis, encoder));
      if (h == &newest && (c.kind == ChangeKind::step || c.kind == ChangeKind::drift)) last_lasting_change = &c;
    }
  }
  std::stable_sort(out["changes"].begin(), out["changes"].end(),
                   [](const json& a, const json& b) { return a["at"] < b["at"]; });
  const double tolerance = Policy().tolerance;
  const bool has_level = last_lasting_change != nullptr && last_lasting_change->reference.empty();
  const double level = has_level ? last_lasting_change->before
                                 : stats::median(std::span(values).last(std::min<std::size_t>(10, values.size())));
  if (std::isfinite(level) && level > 0 && (last_lasting_change == nullptr || has_level))
    out["tolerance"] = {{"low", encoder.of(level * (1 - tolerance))},
                        {"high", encoder.of(level * (1 + tolerance))},
                        {"text", fmt::format("± {:.3g} % tolerance", 100 * tolerance)}};
  return out;
}

}  // namespace page
