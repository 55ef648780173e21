// Builds the tables that have no chart: values, slowdowns, machines and memory.
#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstring>
#include <map>
#include <set>

#include "harness/compare/regression_tracker.h"
#include "harness/compare/times/control_session.h"
#include "harness/config/policy.h"
#include "harness/model/shown_series.h"
#include "harness/report/json_helpers.h"
#include "harness/report/sections.h"
#include "harness/runs/across_machines.h"
#include "harness/runs/branch_history.h"
#include "harness/runs/earlier_run.h"
#include "harness/runs/kept_build_changes.h"
#include "harness/runs/plain_runs.h"
#include "harness/runs/summary.h"
#include "harness/stats/contrast.h"
#include "harness/text/metric_direction.h"
#include "harness/text/plural.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/row_values.h"
#include "harness/text/text.h"
#include "harness/trend/by_machine.h"

namespace page {
namespace {

using namespace harness;

std::string percent(double share) { return fmt::format("{:.{}f} %", 100 * share, share < 0.00995 ? 2 : 1); }

json spread_cell(double share) { return share > 0 ? cell(percent(share), share) : json(""); }

std::string interval_of(const SeriesSummary& s) {
  if (!s.interval) return "";
  return joined(quantity(s.interval->lo, shown_unit(s.series), true), " to ",
                quantity(s.interval->hi, shown_unit(s.series), true));
}

// Uses natural order, with agents=5 before agents=10, and puts the project's own code before other implementations.
bool precedes_in_table(const SeriesSummary& a, const SeriesSummary& b) {
  if (const int order = strverscmp(a.series.benchmark.c_str(), b.series.benchmark.c_str())) return order < 0;
  const auto tie_breaker = [](const Series& s) {
    return std::tuple(s.lane, s.impl != own_impl, s.impl, !s.primary, s.metric);
  };
  return tie_breaker(a.series) < tie_breaker(b.series);
}

std::vector<SeriesSummary> sorted_table_summaries(const std::vector<Launch>& launches) {
  std::vector<SeriesSummary> out = summarise(launches);
  std::erase_if(
      out, [](const SeriesSummary& s) { return is_control(s.series.benchmark) || s.series.mode == Mode::profile; });
  std::sort(out.begin(), out.end(), precedes_in_table);
  return out;
}

std::string values_table_title(const Session& session) {
  return fmt::format("Values of session #{}, {}", session.id, trend::day_text(session.started_ns));
}

}  // namespace

void add_earlier(const ReportData& report, json& page) {
  // A backfill's commits were compared in pairs, which its plain runs could only contradict.
  if (report.is_comparison() || report.history->is_backfill(report.measured.session.id)) return;
  // Below a headline about an older slowdown, "nothing changed" would read like its opposite.
  const bool reports_slowdown = report.has_history() && !trend::history_result(report.trends).slower.empty();
  Table table{.id = "earlier",
              .title = "Since the run before",
              .columns = {{"Benchmark", "name"}, {"Change", "number"}, {"Before → now", "ends"}, {"Platform", "text"}}};
  const auto add_row = [&](const Series& s, double before, double now, double change, const char* tone) {
    const RowValues values = row_values(before, now, change, s, true);
    table.rows.push_back({name_cell(s), cell(change_text(change, s, before), change, tone),
                          values.base.text() + " → " + values.head.text(), about(s, report)});
  };
  if (const std::optional<KeptBuildChanges> paired = kept_build_changes(report.measured.session, *report.store)) {
    if (!reports_slowdown || !paired->changed.empty()) page["grounds"].push_back(paired->summary + ".");
    for (const Verdict& v : paired->changed)
      add_row(v.series, v.base_median.value_or(0), v.head_median.value_or(0), *v.change,
              *v.change > 0 ? worse : better);
    return add_table(page, std::move(table), "swarmperf log");
  }
  const auto is_long = [](const SeriesHistory& h) { return h.points.size() >= trend::fewest_points; };
  if (std::ranges::any_of(report.trends.histories, is_long)) return;  // trend covers it
  const std::optional<ComparedRuns> compared = compare_with_earlier(report.measured.session, *report.store);
  if (!compared) return;
  for (const auto& [kind, tone] : {std::pair{VerdictKind::slower, worse}, {VerdictKind::faster, better}}) {
    for (const ComparedSeries* row : rows_with(kind, *compared))
      add_row(row->head.series, row->base.median, row->head.median, row->change.estimate, tone);
  }
  if (!reports_slowdown || !table.rows.empty()) page["grounds"].push_back(changes_since(*compared) + ".");
  add_table(page, std::move(table), "swarmperf compare");
}

void add_values(const ReportData& report, json& page) {
  if (!report.run) return;
  std::map<std::string, double> baseline_medians;
  if (report.baseline) {
    for (const SeriesSummary& s : sorted_table_summaries(report.baseline->launches))
      baseline_medians[machine_independent_key(s.series)] = s.median;
  }
  Table table{.id = "values",
              .title = values_table_title(report.run->session),
              .columns = {{"Benchmark", "name"},
                          {"Platform", "text"},
                          {"Metric", "text"},
                          {"Median", "number"},
                          {"95 % interval", "text"},
                          {"Spread between processes", "number"},
                          {"within", "number"},
                          {"Items a second", "number"},
                          {"Processes", "number"},
                          {"Before", "number"},
                          {"Change", "number"}}};
  std::set<std::string> names;
  for (const SeriesSummary& s : sorted_table_summaries(report.run->launches)) {
    const Series& series = s.series;
    if (series.metric == "items_per_second" || series.metric == "bytes_per_second") continue;
    names.insert(series.benchmark);
    const auto previous = baseline_medians.find(machine_independent_key(series));
    const bool has_before = previous != baseline_medians.end();
    const double change = !has_before || previous->second == s.median
                              ? 0
                              : stats::difference(previous->second, s.median, stats::scale_of(series.kind),
                                                  series.better == Better::more);
    table.rows.push_back(
        {name_cell(series), visible(series.lane + (series.impl == own_impl ? "" : ", " + series.impl)),
         visible(series.primary ? "" : series.metric), cell(value_text(s.median, shown_unit(series)), s.median),
         interval_of(s), spread_cell(s.between), spread_cell(s.within),
         s.items_per_s ? cell(value_text(*s.items_per_s, "1/s"), s.items_per_s) : json(""),
         cell(std::to_string(s.per_launch.size()), double(s.per_launch.size())),
         has_before ? cell(value_text(previous->second, shown_unit(series)), previous->second) : json(""),
         has_before && std::isfinite(change) ? cell(change_text(change, series, previous->second), change) : json("")});
  }
  table.note = number_of(names.size(), "benchmark");
  if (report.baseline)
    table.note +=
        fmt::format("; before: session #{}, which was measured at another time, so a difference proves nothing",
                    report.baseline->session.id);
  add_table(page, std::move(table), "swarmperf export --format csv");
}

void add_slowdowns(const ReportData& report, json& page) {
  if (!report.shows_branch()) return;
  std::map<std::int64_t, const Series*> series;
  const std::vector<StoredSeries> stored = report.history->series();
  for (const StoredSeries& s : stored) series[s.id] = &s.series;
  std::vector<Regression> all = trend::all_regressions(report.trends);
  const auto rank = [](const Regression& r) {
    return std::pair(r.state == RegressionState::fixed          ? 2
                     : r.state == RegressionState::acknowledged ? 1
                                                                : 0,
                     -r.change);
  };
  std::stable_sort(all.begin(), all.end(), [&](const auto& a, const auto& b) { return rank(a) < rank(b); });
  std::map<std::string, std::size_t> counts;
  Table table{.id = "slowdowns",
              .title = "Every slowdown since the beginning",
              .columns = {{"State", "text"},
                          {"Benchmark", "name"},
                          {"Platform", "text"},
                          {"Original change", "number"},
                          {"Found", "text"},
                          {"Commits", "text"},
                          {"Owner", "text"},
                          {"History", "text"}}};
  for (const Regression& r : all) {
    const auto found = series.find(r.series & ~earlier_runs_bit);
    if (found == series.end()) continue;
    const Series s = with_direction(*found->second);
    const std::string state = screen_word(r.state);
    ++counts[state];
    std::string events;
    if (r.id != 0) {
      for (const RegressionEvent& e : report.history->events(r.id))
        events += (events.empty() ? "" : "; ") + event_text(e);
    }
    const bool has_range = !r.commit_after.empty() && r.commit_before != r.commit_after;
    table.rows.push_back(
        {state, name_cell(s), visible(s.lane),
         cell(trend::size_text(r.change, s, level_before(*report.store, *report.history, r, s)), r.change),
         fmt::format("{}, {}", trend::day_text(r.opened_ns), r.opened_by),
         has_range ? short_commit(r.commit_before) + ".." + short_commit(r.commit_after) : "", visible(r.owner),
         events});
  }
  for (const auto& [state, count] : counts)
    table.note += fmt::format("{}{} {}", table.note.empty() ? "" : ", ", count, state);
  add_table(page, std::move(table), "swarmperf regressions --all");
}

void add_machines(const ReportData& report, json& page) {
  const Session& s = report.measured.session;
  std::vector<ResultsByMachine> rows;
  if (!report.is_comparison()) {
    rows = trend::by_machine(report.trends, Policy().tolerance);
  } else if (s.base && s.head && !s.base->dirty && !s.head->dirty && !s.base->commit.empty()) {
    rows = compare_on_each_machine(*report.store, {s.base->commit, s.head->commit}, Filter(), Policy().tolerance);
  }
  if (!has_several_machines(rows)) return;
  std::set<std::string> machines;
  for (const ResultsByMachine& row : rows) {
    for (const MachineResult& m : row.said) machines.insert(m.machine_class);
  }
  Table table{.id = "machines", .title = "Results by kind of machine", .columns = {{"Benchmark", "name"}}};
  for (const std::string& machine : machines) table.columns.emplace_back(visible(machine), "text");
  table.columns.emplace_back("They agree", "text");
  for (const ResultsByMachine& row : rows) {
    json cells = json::array({name_cell(row.series)});
    for (const std::string& machine : machines) {
      const auto m = std::find_if(row.said.begin(), row.said.end(),
                                  [&](const auto& result) { return result.machine_class == machine; });
      if (m == row.said.end()) {
        cells.push_back("");
        continue;
      }
      const bool has_change = m->change && std::isfinite(*m->change);
      cells.push_back(verdict_word(m->word, true) +
                      (has_change ? " " + change_text(*m->change, row.series, m->base.value_or(0)) : ""));
    }
    cells.push_back(text_of(agreement(row)));
    table.rows.push_back(std::move(cells));
  }
  add_table(page, std::move(table), "swarmperf trend --json");
}

void add_memory(const ReportData& report, json& page) {
  if (!report.run) return;
  Table table{.id = "memory",
              .title = "Memory",
              .note = "session #" + std::to_string(report.run->session.id),
              .columns = {{"Benchmark", "name"}, {"Platform", "text"}, {"What", "text"}, {"Median", "number"}}};
  for (const SeriesSummary& s : sorted_table_summaries(report.run->launches)) {
    const std::string platform = visible(s.series.lane + (s.series.impl == own_impl ? "" : ", " + s.series.impl));
    if (s.series.kind == MetricKind::bytes)
      table.rows.push_back({name_cell(s.series), platform, visible(shown_metric(s.series)),
                            cell(value_text(s.median, shown_unit(s.series)), s.median)});
    // This row has no link, because the benchmark's page shows another metric.
    if (s.series.primary && s.peak_rss_bytes > 0)
      table.rows.push_back({visible(s.series.benchmark), platform, "peak memory of its process",
                            cell(value_text(double(s.peak_rss_bytes), "B"), double(s.peak_rss_bytes))});
  }
  add_table(page, std::move(table), "swarmperf export --format csv");
}

}  // namespace page
