// Shows the charts that a project declares in baselines/charts.toml, as bars or as lines.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <cstring>
#include <map>
#include <tuple>

#include "harness/model/platforms.h"
#include "harness/report/best_lines.h"
#include "harness/report/chart_axis.h"
#include "harness/report/json_helpers.h"
#include "harness/report/plan.h"
#include "harness/report/target_text.h"
#include "harness/targets/places.h"
#include "harness/targets/target.h"
#include "harness/text/metric_direction.h"
#include "harness/text/printable_text.h"

namespace page {
namespace {

using namespace harness;
using budget::Budget;

std::string chart_value_text(double value, const std::string& unit) {
  if (unit != "x") return visible(value_text(value, unit));
  return fmt::format("{:.{}f}×", value, value < 9.995 ? 2 : value < 99.95 ? 1 : 0);
}

// Returns the most important target that sets a limit on exactly this value, or null.
const Budget* target_of_chart_value(const ChartValue& value, const Budget& row, const Plan& plan) {
  const Budget* found = nullptr;
  const Series& s = value.series;
  for (const Budget& target : plan.targets) {
    const bool is_same_quantity = !target.benchmark.empty() && budget::fits(target, {s.benchmark, s.impl, s.lane}) &&
                                  (target.metric.empty() ? s.primary : target.metric == s.metric) && !target.reach &&
                                  target.versus == row.versus && budget::compared_with(target) == row.versus &&
                                  budget::in_unit(target.target, value.result.unit).unit == value.result.unit;
    if (is_same_quantity && (found == nullptr || target.tier < found->tier)) found = &target;
  }
  return found;
}

json chart_value_facts(const ChartValue& value, const Budget& row) {
  const BudgetResult& r = value.result;
  std::string details = value.series.benchmark + ", " + value.series.lane;
  if (!row.versus.empty()) details += ", against " + row.versus;
  if (r.lo && r.hi && *r.lo != *r.hi)
    details +=
        fmt::format("; 95 % interval {} to {}", chart_value_text(*r.lo, r.unit), chart_value_text(*r.hi, r.unit));
  if (!r.note.empty()) details += "; " + r.note;
  return {{"platform", visible(value.series.lane)},
          {"value", rounded(*r.value)},
          {"text", chart_value_text(*r.value, r.unit)},
          {"details", visible(details)},
          {"old", value.is_from_earlier_run}};
}

// Appends the positions of the bar and its marks to `axis_values`.
json chart_bar(const ChartValue& value, const Budget& row, const Plan& plan, std::vector<double>& axis_values) {
  const BudgetResult& r = value.result;
  json bar = chart_value_facts(value, row), marks = json::array();
  const auto add_mark = [&](const char* kind, double at, const std::string& text) {
    marks.push_back({{"kind", kind}, {"value", rounded(at)}, {"text", visible(text)}});
    axis_values.push_back(at);
  };
  axis_values.push_back(*r.value);
  if (value.limit)
    add_mark("limit", *value.limit,
             fmt::format("this machine allows {}, as {} shows", chart_value_text(*value.limit, r.unit), row.bound));
  if (const Budget* const target = target_of_chart_value(value, row, plan); target != nullptr) {
    const budget::Target limits = budget::in_unit(target->target, r.unit);
    for (const std::optional<double>& end : {limits.lo, limits.hi}) {
      if (end) add_mark("target", *end, "target " + limits.text);
    }
    // The axis has MiB, but the must-haves have the MB in which a limit is written.
    if (r.unit == "B" && has_other_unit(*r.value, r.unit, target->target))
      bar["text"] = chart_value_text(*r.value, r.unit) + " = " + in_unit_of_limit(*r.value, r.unit, target->target);
  }
  bar["marks"] = std::move(marks);
  return bar;
}

// Native comes first and browsers last, in every chart.
std::tuple<int, std::string> platform_order(const std::string& lane) {
  return {is_native_platform(lane) ? 0 : is_browser_platform(lane) ? 2 : 1, lane};
}

// Names one of a row's benchmarks. If the row "dot" has "core/dot/n=*", that's a text such as "dot, 1000".
std::string case_title(const Budget& row, const std::string& benchmark) {
  const std::size_t star = row.benchmark.find_first_of("*?[");
  return row.title == row.benchmark || star + 1 != row.benchmark.size() ? benchmark
                                                                        : row.title + ", " + benchmark.substr(star);
}

// Puts "n=64" before "n=1000".
struct NaturalOrder {
  bool operator()(const std::string& a, const std::string& b) const { return strverscmp(a.c_str(), b.c_str()) < 0; }
};

json chart_bars(const budget::Chart& chart, const std::vector<ChartValue>& values, const Plan& plan,
                std::vector<double>& axis_values) {
  json rows = json::array();
  for (std::size_t i = 0; i < chart.rows.size(); ++i) {
    // If a glob matches several benchmarks, each gets its own row.
    std::map<std::string, json, NaturalOrder> bars_by_benchmark;
    for (const ChartValue& value : values) {
      if (value.row == i)
        bars_by_benchmark[value.series.benchmark].push_back(chart_bar(value, chart.rows[i], plan, axis_values));
    }
    if (bars_by_benchmark.empty()) bars_by_benchmark[""] = json::array();
    for (auto& [benchmark, bars] : bars_by_benchmark) {
      const std::string title =
          bars_by_benchmark.size() == 1 ? chart.rows[i].title : case_title(chart.rows[i], benchmark);
      rows.push_back({{"name", visible(title)}, {"bars", std::move(bars)}});
    }
  }
  return rows;
}

json chart_lines(const budget::Chart& chart, const std::vector<ChartValue>& values, std::vector<double>& axis_values) {
  json lines = json::array();
  for (std::size_t i = 0; i < chart.rows.size(); ++i) {
    // Benchmarks that differ in anything other than the parameter get separate lines.
    std::map<std::string, std::map<std::tuple<int, std::string>, std::map<double, json>>> points_by_line;
    for (const ChartValue& value : values) {
      const auto [x, base_name] = budget::split_at_parameter(value.series.benchmark, chart.across);
      if (value.row != i || !std::isfinite(x)) continue;
      json& point = points_by_line[base_name][platform_order(value.series.lane)][x] =
          chart_value_facts(value, chart.rows[i]);
      point["x"] = x;
      if (value.result.lo && value.result.hi) {
        point["interval"] = {rounded(*value.result.lo), rounded(*value.result.hi)};
        // An end at 0 or at infinity has no place on the axis, so that interval reaches the edge.
        for (const double end : {*value.result.lo, *value.result.hi}) {
          if (std::isfinite(end) && end > 0) axis_values.push_back(end);
        }
      }
      axis_values.push_back(*value.result.value);
    }
    for (auto& [base_name, platforms] : points_by_line) {
      for (auto& [platform, points] : platforms) {
        json line = {{"name", visible(points_by_line.size() == 1 ? chart.rows[i].title : base_name)},
                     {"platform", visible(std::get<std::string>(platform))}};
        for (auto& [x, point] : points) line["points"].push_back(std::move(point));
        lines.push_back(std::move(line));
      }
    }
  }
  return lines;
}

json declared_chart(const budget::Chart& chart, std::vector<ChartValue> values, const Plan& plan, json& page) {
  json out = {{"category", visible(chart.category)},
              {"title", visible(chart.title)},
              {"note", visible(chart.note)},
              {"across", visible(chart.across)},
              {"ratio", !chart.rows.front().versus.empty()}};
  if (values.empty()) return out;
  const std::string unit = values.front().result.unit;
  if (std::erase_if(values, [&](const ChartValue& value) { return value.result.unit != unit; }) > 0)
    add_plan_warning(chart.title, "its rows have different units, so some aren't drawn; give each unit a chart", page);
  std::ranges::stable_sort(values, {}, [](const ChartValue& value) { return platform_order(value.series.lane); });
  std::vector<double> axis_values;
  if (chart.across.empty()) {
    out["rows"] = chart_bars(chart, values, plan, axis_values);
  } else {
    out["lines"] = chart_lines(chart, values, axis_values);
    if (chart.names_best) out["best"] = visible(best_lines_text(chart, values));
  }
  const LogScale log_scale = chart.across.empty() ? LogScale::if_needed
                             : unit == "s"        ? LogScale::always
                                                  : LogScale::never;
  if (!axis_values.empty()) out["axis"] = chart_axis(axis_values, unit, log_scale);
  return out;
}

}  // namespace

void add_declared_charts(const Plan& plan, json& page) {
  for (std::size_t i = 0; i < plan.charts.size(); ++i) {
    json chart = declared_chart(plan.charts[i], plan.values[i], plan, page);
    chart["id"] = fmt::format("chart-{}", i + 1);
    page["charts"].push_back(std::move(chart));
  }
}

}  // namespace page
