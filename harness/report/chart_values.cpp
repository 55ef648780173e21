#include "harness/report/chart_values.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "harness/model/platforms.h"
#include "harness/targets/places.h"
#include "harness/targets/scorecard.h"
#include "harness/targets/session_values.h"
#include "harness/text/metric_direction.h"
#include "harness/text/quantity.h"

namespace page {
namespace {

using namespace harness;
using budget::Budget;

// Returns one series for each benchmark and platform that the row names. evaluate() chooses among the versions.
std::vector<Series> series_of_chart_row(const Budget& row, const std::vector<Series>& stored) {
  std::map<std::pair<std::string, std::string>, Series> found;
  for (const Series& s : stored) {
    const bool matches_metric = row.metric.empty() ? s.primary : s.metric == row.metric;
    if (!matches_metric || !budget::fits(row, {s.benchmark, s.impl, s.lane})) continue;
    Series& newest = found.try_emplace({s.benchmark, s.lane}, s).first->second;
    if (newest.version < s.version) newest = s;
  }
  std::vector<Series> all;
  all.reserve(found.size());
  for (auto& [key, series] : found) all.push_back(std::move(series));
  return all;
}

// Returns a target that selects only this series. The target's limit doesn't matter, but its unit has to match.
Budget query_for_series(const Budget& row, const Series& series, const std::string& versus) {
  Budget query = row;
  query.benchmark = series.benchmark;
  query.lane = series.lane;
  query.versus = versus;
  query.bound.clear();
  const std::string unit = !versus.empty() ? "x" : series.kind == MetricKind::share ? share_unit : series.unit;
  query.target = {.lo = 0, .hi = {}, .unit = unit, .text = ">= 0"};
  return query;
}

// In a chart of ratios, this asks for our speed relative to the bound, and in others for the bound's own value.
Budget query_for_bound(const Budget& row, const Series& series) {
  if (!row.versus.empty()) return query_for_series(row, series, row.bound);
  const budget::Place bound = budget::arm_of({series.benchmark, series.impl, series.lane}, row.bound);
  Budget query = query_for_series(row, series, "");
  query.benchmark = bound.benchmark;
  query.impl = bound.impl;
  query.lane = bound.lane;
  return query;
}

// Returns the best value that the machine allows, which is at least what ours achieves. `bound` answers that query.
double chart_limit(const ChartValue& own, double bound) {
  const double value = *own.result.value;
  if (own.result.unit == "x") return value / std::min(bound, 1.0);
  return with_direction(own.series).better == Better::more ? std::max(value, bound) : std::min(value, bound);
}

void keep_main_platforms(std::vector<ChartValue>& values, const std::map<std::string, std::size_t>& series_counts) {
  using Rank = std::tuple<bool, std::size_t, std::string>;
  std::map<std::pair<std::size_t, std::string>, Rank> main_platforms;  // by row and family
  for (const ChartValue& value : values) {
    const std::string& lane = value.series.lane;
    Rank& best = main_platforms[{value.row, platform_family(lane)}];
    best = std::max(best, Rank(!value.is_from_earlier_run, series_counts.at(lane), lane));
  }
  std::erase_if(values, [&](const ChartValue& value) {
    return std::get<std::string>(main_platforms.at({value.row, platform_family(value.series.lane)})) !=
           value.series.lane;
  });
}

}  // namespace

std::vector<std::vector<ChartValue>> chart_values(const std::vector<budget::Chart>& charts, Store& store) {
  const std::string machine = budget::newest_machine(store);
  std::vector<Series> stored;
  std::map<std::string, std::size_t> series_counts;  // by platform
  for (StoredSeries& s : store.history().series()) {
    if (s.series.machine_class != machine || s.series.mode != Mode::time) continue;
    ++series_counts[s.series.lane];
    stored.push_back(std::move(s.series));
  }
  // All charts share one scorecard, because computing a scorecard reads every process of the run.
  std::vector<std::vector<ChartValue>> values(charts.size());
  budget::Targets queries;
  for (std::size_t chart = 0; chart < charts.size(); ++chart) {
    for (std::size_t i = 0; i < charts[chart].rows.size(); ++i) {
      const Budget& row = charts[chart].rows[i];
      for (const Series& series : series_of_chart_row(row, stored)) {
        values[chart].push_back({.row = i, .series = series});
        queries.budgets.push_back(query_for_series(row, series, row.versus));
        if (!row.bound.empty()) queries.budgets.push_back(query_for_bound(row, series));
      }
    }
  }
  const Scorecard card = budget::scorecard(queries, store, machine);
  budget::SessionValues newest_run;
  if (card.session && std::ranges::any_of(charts, &budget::Chart::names_best))
    newest_run.add(store.launches(*card.session));
  std::size_t next = 0;
  for (std::size_t chart = 0; chart < charts.size(); ++chart) {
    for (ChartValue& value : values[chart]) {
      value.result = card.budgets[next++];
      value.is_from_earlier_run = std::ranges::any_of(
          value.result.origins, [&](const Origin& origin) { return origin.session != card.session; });
      if (value.result.unit != "x") value.rounds = newest_run.pairs(value.series);
      if (charts[chart].rows[value.row].bound.empty()) continue;
      const std::optional<double> bound = card.budgets[next++].value;
      if (value.result.value && bound) value.limit = chart_limit(value, *bound);
    }
    std::erase_if(values[chart], [](const ChartValue& value) { return !value.result.value; });
    keep_main_platforms(values[chart], series_counts);
  }
  return values;
}

}  // namespace page
