#include "harness/report/history.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstring>
#include <limits>
#include <map>
#include <set>
#include <vector>

#include "harness/model/figure.h"
#include "harness/model/platforms.h"
#include "harness/model/shown_series.h"
#include "harness/report/cause.h"
#include "harness/report/fixed_point.h"
#include "harness/report/json_helpers.h"
#include "harness/report/time_axis.h"
#include "harness/runs/across_machines.h"
#include "harness/runs/anchored_history.h"
#include "harness/runs/branch_history.h"
#include "harness/stats/contrast.h"
#include "harness/stats/summary.h"
#include "harness/text/command_line.h"
#include "harness/text/effect_text.h"
#include "harness/text/metric_direction.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/row_values.h"
#include "harness/trend/anchored_changes.h"
#include "harness/trend/changed_functions.h"
#include "harness/trend/recoveries.h"

namespace page {
namespace {

using namespace harness;
using trend::Block;

// Charts the history of one benchmark: a line for each kind of machine, its change points, and its noise level.

constexpr double missing_value = std::numeric_limits<double>::quiet_NaN();

// Returns the absolute values, even if changes are detected relative to a reference implementation.
std::vector<double> medians_of(const SeriesHistory& h) {
  std::vector<double> out;
  out.reserve(h.points.size());
  for (const Point& p : h.points) out.push_back(stats::median(p.launches));
  return out;
}

json line_of(const SeriesHistory& h, const TimeAxis& axis, const FixedPoint& encoder) {
  constexpr double coverage = 0.95;
  std::vector<std::size_t> positions;
  positions.reserve(h.points.size());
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

// Levels that are relative to a reference implementation are shown as factors.
RowValues shown_levels(double before, double after, double change, const SeriesHistory& h) {
  const std::string& reference = h.reference;
  if (reference.empty()) return trend::level_values(before, after, change, h, true);
  return {{level_text(before, reference, "")}, {level_text(after, reference, "")}};
}

// A change may lie in any commit since the previous point, and the table has to say that as its card does.
json suspects_of(const trend::BlockName& name, const Block& block, const ReportData& report) {
  return {{"title", visible(name.title)},
          {"commit", short_commit(name.commit.id)},
          {"url", commit_address(report, name.commit.id)},
          {"range", json::array({short_commit(block.commit_before), short_commit(block.commit_after)})}};
}

json change_of(const ChangePoint& c, const SeriesHistory& h, const TimeAxis& axis, const FixedPoint& encoder) {
  const Series& series = h.stored.series;
  const bool is_variance_change = c.kind == ChangeKind::variance,
             is_absolute = c.reference.empty() && !is_variance_change;
  const std::string text = is_variance_change ? fmt::format("noise x{:.2f}", std::exp(c.change))
                                              : trend::size_text(c.change, series, c.reference.empty() ? c.before : 0);
  const std::size_t at = axis.position(c.session).value_or(0);
  const std::size_t end =
      c.end_session && c.kind != ChangeKind::step ? axis.position(*c.end_session).value_or(at) : axis.size() - 1;
  const RowValues levels = shown_levels(c.before, c.after, c.change, h);
  return {
      {"at", at},
      {"to", std::max(at, end)},
      {"kind", c.kind},
      {"tone", is_variance_change || !direction_of(series) ? ""
               : c.change > 0                              ? worse
                                                           : better},
      {"text", text},
      {"before", is_absolute ? encoder.of(levels.base_value) : json(nullptr)},
      {"after", is_absolute ? encoder.of(levels.head_value) : json(nullptr)},
      {"labels", json::array({levels.base.text(), levels.head.text()})},
      {"words", is_variance_change ? text : fmt::format("{}: {} → {}", text, levels.base.text(), levels.head.text())}};
}

// Changes are shown as a percentage of the old value. Those of fractions, and of counts that reach zero, are shown as
// differences.
bool has_relative_changes(const Series& series, const std::vector<double>& values) {
  const bool are_positive = std::ranges::all_of(values, [](double value) { return value > 0; });
  return Figure(series).is_ratio() || (series.kind == MetricKind::count && (is_rate(series.unit) || are_positive));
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
  const bool is_relative = has_relative_changes(series, values);
  std::vector<double> steps;
  for (std::size_t i = 1; i < values.size(); ++i) {
    const double step = std::abs(is_relative ? 100 * (values[i] / values[i - 1] - 1)
                                             : displayed_difference(values[i] - values[i - 1], series));
    if (std::isfinite(step)) steps.push_back(step);
  }
  return steps.size() < min_steps ? json(nullptr) : rounded(4.5 * stats::median(steps));
}

// `histories` has one entry for each kind of machine. The history with the newest value becomes the last line.
json chart_of(std::vector<const SeriesHistory*> histories, const ReportData& report, const TimeAxis& axis,
              std::map<std::string, json>& suspects_by_range) {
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
  const auto& [tolerance, newest_limit, is_repeated] = report.trends.series.at(newest.stored.id);
  std::vector<double> measured;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (!is_repeated[i] || series.exact) measured.push_back(values[i]);
  }
  json out = {{"better", direction_of(series) ? json(series.better) : json("")},
              {"value", value_text(values.back(), shown_unit(series))},
              {"metric", visible(shown_metric(series))},
              {"primary", series.primary},
              {"noise", noise_of(measured, series)},
              {"limit", rounded(has_relative_changes(series, values) ? 100 * tolerance
                                                                     : displayed_difference(newest_limit, series))},
              {"lines", json::array()},
              {"changes", json::array()}};
  encoder.describe(out);
  if (!has_relative_changes(series, values)) {
    out["difference"] = {{"times", rounded(displayed_difference(encoder.step(), series))},
                         {"unit", visible(change_quantity(1, series, 0).unit)}};
  }
  for (const TargetLimit& limit : report.limits) {
    if (limit.series == newest.stored.id)
      out["limits"].push_back({rounded(limit.maximum / encoder.step()), limit.text});
  }
  const ChangePoint* last_lasting_change = nullptr;
  for (const SeriesHistory* h : histories) {
    out["lines"].push_back(line_of(*h, axis, encoder));
    const trend::ScannedSeries& scanned = report.trends.series.at(h->stored.id);
    for (std::size_t i = 0; i < h->points.size(); ++i) {
      if (scanned.is_repeated[i])
        out["lines"].back()["carried"].push_back(axis.position(h->points[i].session).value_or(0));
    }
    if (h->anchored) add_anchored_facts(*h, axis, encoder, out);
    // A scan lists the changes of each series together.
    const auto is_own = [&](const ChangePoint& c) { return c.series == h->stored.id; };
    const auto first = std::ranges::find_if(report.trends.changes, is_own);
    const std::span<const ChangePoint> changes(first, std::find_if_not(first, report.trends.changes.end(), is_own));
    const std::vector<trend::Recovery> recoveries = trend::recoveries_of(changes);
    for (std::size_t i = 0; i < changes.size(); ++i) {
      const ChangePoint& c = changes[i];
      json& shown = out["changes"].emplace_back(change_of(c, *h, axis, encoder));
      if (c.kind != ChangeKind::step && c.kind != ChangeKind::drift) continue;
      if (h == &newest) last_lasting_change = &c;
      const double limit =
          stats::tolerance_on_scale(scanned.tolerance, series.kind, std::max(std::abs(c.before), std::abs(c.after)));
      shown["counts"] = trend::counts(c, *h, report.trends) && direction_of(series);
      if (shown["counts"] && c.kind == ChangeKind::step && report.history->is_backfill(c.session)) {
        const Block block{false, 0, c.commit_before, c.commit_after, {{.history = h}}};
        json& known = suspects_by_range[c.commit_before + c.commit_after];
        if (known.is_null()) known = suspects_of(trend::name_of(block, report.commits), block, report);
        shown["suspects"] = known;
      }
      if (recoveries[i].last != nullptr && recoveries[i].remaining < limit)
        shown["fixed"] = axis.position(recoveries[i].last->session).value_or(0);
    }
  }
  std::stable_sort(out["changes"].begin(), out["changes"].end(),
                   [](const json& a, const json& b) { return a["at"] < b["at"]; });
  const bool has_level = last_lasting_change != nullptr && last_lasting_change->reference.empty();
  const double level = has_level ? last_lasting_change->before
                                 : stats::median(std::span(values).last(std::min<std::size_t>(10, values.size())));
  if (std::isfinite(level) && level > 0 && (last_lasting_change == nullptr || has_level))
    out["tolerance"] = {{"low", encoder.of(level * (1 - tolerance))},
                        {"high", encoder.of(level * (1 + tolerance))},
                        {"text", fmt::format("± {:.3g} % tolerance", 100 * tolerance)}};
  return out;
}

using trend::CurrentChange;

constexpr std::size_t max_charted_benchmarks = 2000, max_blocks = 40;
constexpr std::size_t max_searched_blocks = 3;  // changed functions are looked up in git for this many blocks

std::string change_size_text(const CurrentChange& current, double size) {
  const double base = current.history->reference.empty() ? current.before.value_or(0) : 0;
  return trend::size_text(size, current.history->stored.series, base);
}

// Returns a phrase such as "is 47 % slower", in the wording of a comparison.
std::string effect_of(const CurrentChange& current) {
  Verdict v;
  v.series = current.history->stored.series;
  if (!direction_of(v.series)) return "changed by " + change_size_text(current, current.size);
  v.verdict = current.size > 0 ? VerdictKind::slower : VerdictKind::faster;
  v.change = current.size;
  if (current.history->reference.empty()) v.base_median = current.before;
  return effect_text(v);
}

// Suggests commands. `bisect` is omitted if the commit is already known.
json steps_of(const Block& block, const trend::BlockName& name, const CurrentChange& current) {
  json steps = json::array();
  const Series& series = current.history->stored.series;
  const std::string before = short_commit(block.commit_before), after = short_commit(block.commit_after);
  if (!block.is_drift && !before.empty() && !after.empty() && before != after) {
    const std::string version_options = command_line({"--base", before, "--head", after});
    const bool knows_function = !trend::cause_of(current).value_or(Cause()).function.empty();
    if (is_native_platform(series.lane) && series.mode == Mode::time && !knows_function)
      steps.push_back(
          pair("Find the function", command_line("swarmperf profile", {series.benchmark}, version_options)));
    if (name.commit.id.empty())
      steps.push_back(pair("Find the commit", command_line("swarmperf bisect", {series.benchmark, before, after}, "")));
    steps.push_back(pair("Measure both side by side", "swarmperf ab " + version_options + " " +
                                                          command_line({"--filter", "is:" + series.benchmark})));
  }
  if (current.regression != 0 && !block.is_accepted)
    steps.push_back(
        pair("If intended", fmt::format("swarmperf regressions accept {} --note 'WHY'", current.regression)));
  return steps;
}

RowValues shown_levels(const CurrentChange& current) {
  if (!current.before || !current.after) return {};
  const SeriesHistory& history = *current.history;
  return shown_levels(*current.before, *current.after, current.size, history);
}

json cause_of_step(const CurrentChange& current, const ReportData& report) {
  const ConfirmedStep* const step = confirmed_step_at(*current.history, current.session);
  if (step == nullptr) return nullptr;
  for (const Verdict& verdict : report.store->verdicts(step->session)) {
    if (has_anchored_ratio(verdict.series) && ratio_key(verdict.series) == ratio_key(current.history->stored.series))
      return cause_json(verdict, shown_levels(current), report);
  }
  return nullptr;
}

class BenchmarkCharts {
 public:
  BenchmarkCharts(const ReportData& report, const TimeAxis& axis) : report_(report) {
    std::map<std::string, std::vector<const SeriesHistory*>> found;
    for (const SeriesHistory& h : report.trends.histories)
      found[machine_independent_key(h.stored.series)].push_back(&h);
    std::map<std::string, json> suspects_by_range;
    for (auto& [name, histories] : found) {
      json benchmark = named(histories[0]->stored.series, report);
      benchmark.update(chart_of(histories, report, axis, suspects_by_range));
      benchmark.update(
          {{"change", ""}, {"tone", ""}, {"since", ""}, {"steps", json::array()}, {"events", json::array()}});
      benchmarks_.emplace(name, std::move(benchmark));
    }
  }

  // Records a change that still persists. The first call for a benchmark wins, and callers pass the largest change
  // first.
  void record_change(const CurrentChange& current, const Block& block, const std::string& tone, const json& steps) {
    json& benchmark = benchmarks_.at(machine_independent_key(current.history->stored.series));
    if (benchmark["change"] != "") return;
    benchmark["change"] = change_size_text(current, current.size);
    benchmark["tone"] = tone;
    benchmark["is_accepted"] = block.is_accepted;
    benchmark["since"] = trend::day_text(block.since_ns);
    benchmark["steps"] = steps;
    benchmark["cause"] = cause_of_step(current, report_);
    if (current.regression == 0) return;
    for (const RegressionEvent& e : report_.history->events(current.regression))
      benchmark["events"].push_back(event_text(e));
  }

  // Lists the changed benchmarks first, then the rest by name. Stores the index of each one in `positions`.
  json list(std::map<std::string, std::size_t>& positions) {
    std::vector<std::pair<const std::string*, json*>> order;
    order.reserve(benchmarks_.size());
    for (auto& [name, benchmark] : benchmarks_) order.emplace_back(&name, &benchmark);
    std::stable_sort(order.begin(), order.end(), [](const auto& a, const auto& b) {
      const auto rank = [](const json& benchmark) {
        return benchmark["tone"] == worse ? 0 : benchmark["change"] != "" ? 1 : 2;
      };
      if (rank(*a.second) != rank(*b.second)) return rank(*a.second) < rank(*b.second);
      return strverscmp(a.first->c_str(), b.first->c_str()) < 0;  // natural order: 5 before 10
    });
    json out = json::array();
    for (const auto& [name, benchmark] : order) {
      if (out.size() == max_charted_benchmarks) break;
      positions[*name] = out.size();
      out.push_back(std::move(*benchmark));
    }
    return out;
  }

 private:
  const ReportData& report_;
  std::map<std::string, json> benchmarks_;
};

// Returns a text such as "changed function: spelling" for the commit that caused the change, or "".
std::string edited_functions_text(const Block& block, const trend::BlockName& name, const ReportData& report) {
  if (block.is_drift || name.commit.id.empty()) return "";
  return trend::edited_text(trend::edited_functions(report.options.project, block.commit_before, block.commit_after,
                                                    block.entries[0].history->stored.series.benchmark));
}

}  // namespace

void add_history(const ReportData& report, json& page) {
  if (!report.has_history()) return;
  const TimeAxis axis(report);
  BenchmarkCharts charts(report, axis);
  const trend::HistoryResult result = trend::history_result(report.trends);
  struct Section {
    const char* key;
    const Block* block;
    trend::BlockName name;
    std::vector<json> steps;
  };
  std::vector<Section> sections;
  for (const auto& [key, blocks, tone] : {std::tuple{"slower", &result.slower, worse},
                                          {"accepted", &result.accepted, worse},
                                          {"faster", &result.faster, better},
                                          {"changed", &result.changed, ""}}) {
    for (const Block& block : std::span(*blocks).first(std::min(max_blocks, blocks->size()))) {
      Section& section = sections.emplace_back(Section{key, &block, trend::name_of(block, report.commits), {}});
      for (const CurrentChange& current : block.entries) {
        section.steps.push_back(steps_of(block, section.name, current));
        charts.record_change(current, block, tone, section.steps.back());
      }
    }
    // A block without a card still counts in the list of all benchmarks.
    for (const Block& block : *blocks) {
      for (const CurrentChange& current : block.entries) charts.record_change(current, block, tone, json::array());
    }
  }
  std::map<std::string, std::size_t> positions;
  page["is_backfill"] = report.history->is_backfill(report.trends.newest);
  page["runs"] = axis.columns(report);
  page["benchmarks"] = charts.list(positions);
  for (const Section& section : sections) {
    const Block& block = *section.block;
    json entries = json::array();
    std::string owner;
    for (std::size_t i = 0; i < block.entries.size(); ++i) {
      const CurrentChange& current = block.entries[i];
      const auto position = positions.find(machine_independent_key(current.history->stored.series));
      if (position == positions.end()) continue;
      for (json& change : page["benchmarks"][position->second]["changes"]) {
        if (change["at"] != axis.position(current.session).value_or(SIZE_MAX)) continue;
        change["is_accepted"] = block.is_accepted;
        if (change.contains("suspects")) change["suspects"] = suspects_of(section.name, block, report);
      }
      if (owner.empty()) owner = current.owner;
      const std::string current_size = change_size_text(current, current.size),
                        original_size = change_size_text(current, current.was);
      entries.push_back({{"benchmark", position->second},
                         {"text", effect_of(current)},
                         {"change", current_size},
                         {"was", original_size == current_size ? "" : original_size},
                         {"before", shown_levels(current).base.text()},
                         {"after", shown_levels(current).head.text()},
                         {"cause", i == 0 ? cause_of_step(current, report) : nullptr},
                         {"steps", section.steps[i]}});
    }
    if (entries.empty()) continue;  // none of its benchmarks has a chart
    const bool has_range = !block.is_drift && !block.commit_after.empty() && block.commit_before != block.commit_after;
    page[section.key].push_back(
        {{"title", visible(section.name.title)},
         {"author", visible(section.name.commit.author)},
         {"day", trend::day_text(block.since_ns)},
         {"age", trend::age_text(report.now_ns - block.since_ns)},
         {"owner", visible(owner)},
         {"acceptance", block.is_accepted ? visible(trend::acceptance_text(block)) : ""},
         {"edited", std::size_t(&section - sections.data()) < max_searched_blocks
                        ? visible(edited_functions_text(block, section.name, report))
                        : ""},
         {"commit", short_commit(section.name.commit.id)},
         {"url", commit_address(report, section.name.commit.id)},
         {"range", has_range ? json::array({short_commit(block.commit_before), short_commit(block.commit_after)})
                             : json::array()},
         {"entries", std::move(entries)}});
  }
}

}  // namespace page
