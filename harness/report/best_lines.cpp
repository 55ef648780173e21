#include "harness/report/best_lines.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>

#include "harness/stats/signed_rank.h"
#include "harness/targets/places.h"
#include "harness/text/metric_direction.h"

namespace page {
namespace {

// Returns the logarithm of a over b, with its 95 % interval.
stats::Interval log_ratio_of_cells(const ChartValue& a, const ChartValue& b) {
  constexpr std::size_t min_pairs = 6;
  std::vector<double> logs;
  for (const auto& [round, value] : a.rounds) {
    const auto other = b.rounds.find(round);
    if (other != b.rounds.end() && value > 0 && other->second > 0) logs.push_back(std::log(value / other->second));
  }
  if (logs.size() >= min_pairs) return stats::signed_rank_interval(logs, 0.025);
  const auto log_of = [](const std::optional<double>& x, const std::optional<double>& y, double fallback) {
    return x && y && *x > 0 && *y > 0 ? std::log(*x / *y) : fallback;
  };
  stats::Interval ratio;
  ratio.estimate = log_of(a.result.value, b.result.value, 0);
  ratio.lo = log_of(a.result.lo, b.result.hi, -HUGE_VAL);
  ratio.hi = log_of(a.result.hi, b.result.lo, HUGE_VAL);
  return ratio;
}

// The comparison of all lines at one point. The numbers are logarithms.
struct ColumnRanking {
  std::vector<std::string> unbeaten = {};
  double largest_lead = 0, largest_possible_lead = 0;
};

ColumnRanking rank_column(const budget::Chart& chart, const std::vector<const ChartValue*>& column) {
  // A chart has dozens of comparisons, so one whose interval only just excludes 1 is often chance.
  constexpr double min_lead = 0.02;
  ColumnRanking ranking;
  for (const ChartValue* value : column) {
    const bool more_is_better =
        value->result.unit == "x" || with_direction(value->series).better == harness::Better::more;
    bool is_beaten = false;
    for (const ChartValue* other : column) {
      if (other == value) continue;
      const stats::Interval lead =
          more_is_better ? log_ratio_of_cells(*other, *value) : log_ratio_of_cells(*value, *other);
      ranking.largest_possible_lead = std::max(ranking.largest_possible_lead, lead.hi);
      if (lead.lo <= min_lead) continue;
      is_beaten = true;
      ranking.largest_lead = std::max(ranking.largest_lead, lead.estimate);
    }
    if (!is_beaten) ranking.unbeaten.push_back(chart.rows[value->row].title);
  }
  return ranking;
}

}  // namespace

std::string best_lines_text(const budget::Chart& chart, const std::vector<ChartValue>& values) {
  std::map<double, std::vector<const ChartValue*>> columns;
  for (const ChartValue& value : values)
    columns[budget::split_at_parameter(value.series.benchmark, chart.across).first].push_back(&value);
  std::string best, previous;
  std::vector<double> level, unknown;
  double lead = 0, margin = 0;
  for (const auto& [x, column] : columns) {
    const ColumnRanking ranking = rank_column(chart, column);
    if (ranking.largest_lead > 0 && !ranking.unbeaten.empty()) {
      const std::string names = fmt::format("{}", fmt::join(ranking.unbeaten, " or "));
      best += names == previous ? fmt::format(", {:g}", x)
                                : fmt::format("{}{} at {} = {:g}", best.empty() ? "" : "; ", names, chart.across, x);
      previous = names;
      lead = std::max(lead, ranking.largest_lead);
    } else if (column.size() > 1 && std::isfinite(ranking.largest_possible_lead)) {
      level.push_back(x);
      margin = std::max(margin, ranking.largest_possible_lead);
    } else {
      unknown.push_back(x);
    }
  }
  std::vector<std::string> sentences;
  if (!best.empty()) {
    sentences.push_back(fmt::format(
        "Best: {}. In runs side by side, the lead over the worst is up to {:.2f}×; the points are medians, so their "
        "ratio can differ",
        best, std::exp(lead)));
  }
  if (!level.empty()) {
    sentences.push_back(fmt::format("At {} = {:g}, no line is clearly ahead: they differ by at most {:.0f} %",
                                    chart.across, fmt::join(level, ", "), std::ceil(100 * std::expm1(margin))));
  }
  if (!unknown.empty())
    sentences.push_back(
        fmt::format("At {} = {:g}, there are too few values to compare", chart.across, fmt::join(unknown, ", ")));
  return fmt::format("{}", fmt::join(sentences, ". "));
}

}  // namespace page
