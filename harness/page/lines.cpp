#include "harness/page/lines.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <limits>

#include "harness/config/policy.h"
#include "harness/output/better.h"
#include "harness/output/quantity.h"
#include "harness/output/rate.h"
#include "harness/output/visible.h"
#include "harness/page/cells.h"
#include "harness/page/digits.h"
#include "harness/stats/summary.h"

namespace page {
namespace {

using namespace harness;

constexpr double nothing = std::numeric_limits<double>::quiet_NaN();

// What was measured, whatever reference changes are found with.
std::vector<double> medians_of(const SeriesHistory& h) {
  std::vector<double> out;
  for (const Point& p : h.points) out.push_back(stats::median(p.launches));
  return out;
}

json line_of(const SeriesHistory& h, const Runs& runs, const Digits& digits) {
  constexpr double coverage = 0.95;
  std::vector<std::size_t> places;
  for (const Point& p : h.points) places.push_back(runs.place(p.session).value_or(0));
  const auto [first, last] = std::minmax_element(places.begin(), places.end());
  const std::vector<double> medians = medians_of(h);
  std::vector<double> values(*last - *first + 1, nothing);
  for (std::size_t i = 0; i < places.size(); ++i) values[places[i] - *first] = medians[i];
  json spread = json::array();
  bool has_spread = false;
  for (std::size_t i = 0; i < h.points.size(); ++i) {
    const json middle = digits.of(medians[i]);
    if (middle.is_null()) continue;
    const auto sure = stats::median_interval(h.points[i].launches, coverage);
    const json low = sure ? digits.of(sure->lo) : json(), high = sure ? digits.of(sure->hi) : json();
    const bool is_known = low.is_number() && high.is_number();
    const auto at = middle.get<std::int64_t>();
    spread.push_back(is_known ? at - low.get<std::int64_t>() : 0);
    spread.push_back(is_known ? high.get<std::int64_t>() - at : 0);
    has_spread = has_spread || is_known;
  }
  json out = {
      {"machine", visible(h.stored.series.machine_class)}, {"from", *first}, {"values", digits.differences(values)}};
  if (has_spread) out["spread"] = std::move(spread);
  return out;
}

json change_of(const ChangePoint& c, const SeriesHistory& h, const Runs& runs, const Digits& digits) {
  const Series& series = h.stored.series;
  const bool is_spread = c.kind == ChangeKind::variance, is_absolute = c.reference.empty() && !is_spread;
  const std::string text = is_spread ? fmt::format("noise x{:.2f}", std::exp(c.change))
                                     : change_text(c.change, series, c.reference.empty() ? c.before : 0);
  const std::size_t at = runs.place(c.session).value_or(0);
  const std::size_t end = c.end_session ? runs.place(*c.end_session).value_or(at) : runs.size() - 1;
  return {{"at", at},
          {"to", std::max(at, end)},
          {"kind", c.kind},
          {"tone", is_spread || !direction_of(series) ? ""
                   : c.change > 0                     ? worse
                                                      : better},
          {"text", text},
          {"before", is_absolute ? digits.of(c.before) : json(nullptr)},
          {"after", is_absolute ? digits.of(c.after) : json(nullptr)},
          {"words", is_spread ? text
                              : fmt::format("{}: {} → {}", text, level_text(c.before, c.reference, shown_unit(series)),
                                            level_text(c.after, c.reference, shown_unit(series)))}};
}

// Whether a change is told in per cent of the old value, as for times and rates. Those of shares and counts are told as
// differences.
bool is_told_in_percent(const Series& series) {
  return has_ratios(series.kind) || (series.kind == MetricKind::count && is_rate(series.unit));
}

// Shares differ by percentage points.
double told_difference(double difference, const Series& series) {
  return series.kind == MetricKind::share ? 100 * difference : difference;
}

// How far two runs can lie apart although nothing changed, as a change is told: 4.5 times the median distance of
// neighbours is three standard deviations of normal noise, and no single step moves it. A short history says nothing.
json noise_of(const std::vector<double>& values, const Series& series) {
  constexpr std::size_t fewest = 10;
  std::vector<double> steps;
  for (std::size_t i = 1; i < values.size(); ++i) {
    const double step = std::abs(is_told_in_percent(series) ? 100 * (values[i] / values[i - 1] - 1)
                                                            : told_difference(values[i] - values[i - 1], series));
    if (std::isfinite(step)) steps.push_back(step);
  }
  return steps.size() < fewest ? json(nullptr) : rounded(4.5 * stats::median(steps));
}

}  // namespace

json chart_of(std::vector<const SeriesHistory*> histories, const Subject& subject, const Runs& runs) {
  std::vector<double> all;
  for (const SeriesHistory* h : histories) {
    const std::vector<double> medians = medians_of(*h);
    all.insert(all.end(), medians.begin(), medians.end());
  }
  std::stable_sort(histories.begin(), histories.end(), [](const auto* a, const auto* b) {
    return trend::when_ns(a->points.back()) < trend::when_ns(b->points.back());
  });
  const SeriesHistory& newest = *histories.back();
  const Series& series = newest.stored.series;
  const Digits digits(all, shown_unit(series));
  const std::vector<double> values = medians_of(newest);
  json out = {{"better", direction_of(series) ? json(series.better) : json("")},
              {"value", value_text(values.back(), shown_unit(series))},
              {"noise", noise_of(values, series)},
              {"lines", json::array()},
              {"changes", json::array()}};
  digits.describe(out);
  if (!is_told_in_percent(series)) {
    out["difference"] = {{"times", rounded(told_difference(digits.step(), series))},
                         {"unit", visible(change_quantity(1, series, 0).unit)}};
  }
  constexpr double far = 3;  // times the largest value: a limit beyond it would flatten the line
  for (const Limit& limit : subject.limits) {
    const bool is_its = limit.benchmark == series.benchmark && limit.lane == series.lane && series.impl == own_impl;
    if (is_its && limit.most <= far * *std::max_element(all.begin(), all.end()))
      out["limits"].push_back({digits.of(limit.most), limit.text});
  }
  const ChangePoint* last = nullptr;
  for (const SeriesHistory* h : histories) {
    out["lines"].push_back(line_of(*h, runs, digits));
    for (const ChangePoint& c : subject.looked.changes) {
      if (c.series != h->stored.id) continue;
      out["changes"].push_back(change_of(c, *h, runs, digits));
      if (h == &newest && (c.kind == ChangeKind::step || c.kind == ChangeKind::drift)) last = &c;
    }
  }
  std::stable_sort(out["changes"].begin(), out["changes"].end(),
                   [](const json& a, const json& b) { return a["at"] < b["at"]; });
  const double share = Policy().tolerance;
  const bool has_level = last != nullptr && last->reference.empty();
  const double level =
      has_level ? last->before : stats::median(std::span(values).last(std::min<std::size_t>(10, values.size())));
  if (std::isfinite(level) && level > 0 && (last == nullptr || has_level))
    out["tolerance"] = {{"low", digits.of(level * (1 - share))},
                        {"high", digits.of(level * (1 + share))},
                        {"text", fmt::format("± {:.3g} % tolerance", 100 * share)}};
  return out;
}

}  // namespace page
