#include "harness/report/comparison.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>

#include "harness/compare/times/control_session.h"
#include "harness/model/figure.h"
#include "harness/model/shown_series.h"
#include "harness/model/uncompared.h"
#include "harness/report/cause.h"
#include "harness/report/fixed_point.h"
#include "harness/report/json_helpers.h"
#include "harness/report/report_data.h"
#include "harness/screens/next_steps.h"
#include "harness/stats/contrast.h"
#include "harness/text/command_line.h"
#include "harness/text/effect_text.h"
#include "harness/text/metric_direction.h"
#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"
#include "harness/text/rate.h"
#include "harness/text/row_remark.h"
#include "harness/text/row_values.h"
#include "harness/text/text.h"
#include "harness/text/verdict_groups.h"

namespace page {
namespace {

using namespace harness;

// Returns the other metrics of a verdict's pairs, each as [name, before, after, change].
json other_metrics_json(const Verdict& v) {
  json out = json::array();
  for (const auto& [s, base, head] : v.other_metrics) {
    const Series series = with_direction(s);
    const double change = stats::difference(base, head, stats::scale_of(series.kind), series.better == Better::more);
    const RowValues shown = row_values(base, head, change, series, true);
    out.push_back({visible(s.metric == "time" ? s.clock + " time" : shown_metric(s)), shown.base.text(),
                   shown.head.text(), std::isfinite(change) ? change_text(change, series, base) : ""});
  }
  return out;
}

// Converts a change to the number that a chart shows: a percentage if the change is relative, and otherwise a
// difference in the unit of the values.
double chart_value(double change, const Series& series, double base) {
  const double signed_change = Figure(series).turned(change);
  if (const auto rate = ratio_of_rate(change, series, base)) return 100 * (*rate - 1);
  if (Figure(series).is_ratio()) return 100 * std::expm1(signed_change);
  return series.kind == MetricKind::share ? 100 * signed_change : signed_change;
}

bool is_in_percent(const Series& series, double base) {
  return Figure(series).scale != Figure::Scale::difference || ratio_of_rate(0, series, base);
}

const char* tone_of(Shown shown) {
  return shown == Shown::slower || shown == Shown::failed ? worse : shown == Shown::faster ? better : "";
}

json estimate_and_interval(const Verdict& v, double base) {
  const auto chart_json = [&](const std::optional<double>& value) {
    return value && std::isfinite(*value) ? rounded(chart_value(*value, v.series, base)) : json(nullptr);
  };
  const bool is_inverted = v.series.better == Better::more;
  return {{"middle", chart_json(v.change)},
          {"low", chart_json(is_inverted ? v.hi : v.lo)},
          {"high", chart_json(is_inverted ? v.lo : v.hi)}};
}

json result_of(const Verdict& v, const ReportData& report) {
  const Shown shown = shown_as(v);
  const std::string sign = verdict_word(shown, true);
  const double base = v.base_median.value_or(0);
  const bool is_percent = is_in_percent(v.series, base),
             is_changed = shown == Shown::slower || shown == Shown::faster || shown == Shown::acknowledged;
  const RowValues values = row_values(v, "", true);
  const auto shown_note = [&](bool explains) { return visible(with_shown_notes({v}, explains, true)[0].note.text()); };
  json out = named(v.series, report);
  out.update({{"word", is_repaired(v)                 ? repaired_word
                       : shown == Shown::acknowledged ? "accepted"
                                                      : text_of(shown)},
              {"sign", sign.substr(0, sign.find(' '))},
              {"tone", tone_of(shown)},
              {"text", is_changed ? effect_text(v) : ""},
              {"change", v.change && std::isfinite(*v.change) ? change_text(*v.change, v) : ""},
              {"interval", range_text(v)},
              {"before", values.base.text()},
              {"after", values.head.text()},
              {"count", v.values.base.empty() ? v.pairs : std::ssize(v.values.base)},
              {"note", shown_note(true)},
              {"remark", shown_note(false)},
              {"unit", is_percent             ? " %"
                       : v.series.unit == "1" ? ""
                                              : " " + visible(v.series.unit)},
              {"better", direction_of(v.series) ? json(v.series.better) : json("")},
              {"tolerance", rounded(is_percent ? 100 * v.tolerance : v.tolerance * std::abs(base))},
              {"functions", json::array()},
              {"pairs", json::array()},
              {"steps", json::array()}});
  for (const std::string& function : v.changed_functions) out["functions"].push_back(visible(function));
  out.update(estimate_and_interval(v, base));
  if (runs_unchanged_code(v))  // the verdict's change of 0 is assumed, not measured
    out.update({{"change", ""}, {"interval", ""}, {"middle", nullptr}, {"low", nullptr}, {"high", nullptr}});
  return out;
}

void add_pairs(const Verdict& v, json& out) {
  const auto& [base, head, differences] = v.values;
  std::vector<double> all_values = base;
  all_values.insert(all_values.end(), head.begin(), head.end());
  const bool can_be_drawn = std::ranges::all_of(all_values, [](double value) { return std::isfinite(value); });
  if (v.series.mode != Mode::time || differences.empty() || !can_be_drawn) return;
  for (const double difference : differences) {
    const double displayed_change = chart_value(difference, v.series, v.base_median.value_or(0));
    if (std::isfinite(displayed_change))
      out["pairs"].push_back(rounded(displayed_change));  // a rise from 0 has no percentage
  }
  const FixedPoint encoder(all_values, shown_unit(v.series));
  json launches = {{"before", encoder.all(base)}, {"after", encoder.all(head)}};
  encoder.describe(launches);
  out["launches"] = std::move(launches);
  out["metrics"] = other_metrics_json(v);
}

json side_of(const std::optional<Build>& build, const ReportData& report) {
  if (!build) return {{"name", ""}, {"commit", ""}, {"url", ""}};
  return {{"name", visible(build->label)},
          {"commit", short_commit(build->commit, build->dirty)},
          {"url", commit_address(report, build->commit)}};
}

json sides_of(const std::optional<Build>& base, const std::optional<Build>& head, const ReportData& report) {
  const std::string& repository = report.options.repository;
  const bool has_two_commits =
      base && head && !base->commit.empty() && !head->commit.empty() && base->commit != head->commit;
  return {
      {"before", side_of(base, report)},
      {"after", side_of(head, report)},
      {"url",
       has_two_commits && !repository.empty() ? repository + "/compare/" + base->commit + "..." + head->commit : ""}};
}

// Returns "98 % interval" if all verdicts have that confidence level, and otherwise "interval".
std::string interval_title(const std::vector<Verdict>& verdicts) {
  std::optional<double> error;
  for (const Verdict& v : verdicts) {
    if (v.error.value_or(0) == 0) continue;
    if (error && std::abs(*error - *v.error) > 1e-4) return "interval";
    error = v.error;
  }
  return error ? fmt::format("{:.3g} % interval", 100 - 200 * *error) : "interval";
}

json steps_of(const ComparisonResult& compared, const std::vector<Verdict>& verdicts) {
  json out = json::array();
  for (const screens::NextStep& s : screens::next_steps(compared, verdicts, true))
    out.push_back(pair(s.title, s.command));
  return out;
}

// Returns the command that repeats the measurement, or "" unless both versions can be built again.
std::string rerun_command(const Session& session, const Verdict& v) {
  if (!session.base || !session.head || session.base->commit.empty() || session.head->commit.empty()) return "";
  std::string command = "swarmperf ab --base " + short_commit(session.base->commit);
  if (!session.head->dirty) command += " --head " + short_commit(session.head->commit);
  return command + fmt::format(" --filter {} --seed {}", typed("is:" + v.series.benchmark), session.seed);
}

}  // namespace

void add_comparison(const ReportData& report, json& page) {
  const Session& session = report.measured.session;
  const ComparisonResult& compared = report.result;
  json results = json::array();
  const std::vector<VerdictGroup> groups = grouped_rows(compared.verdicts);
  for (const Verdict& v : compared.verdicts) {
    if (is_control(v.series.benchmark)) continue;
    json result = result_of(v, report);
    if (const auto group = std::ranges::find(groups, &v, &VerdictGroup::first); group == groups.end()) {
      result["is_folded"] = true;
    } else if (group->others > 0) {
      result["group"] = {{"others", others_text(*group)}, {"range", family_range_text(*group)}};
    }
    add_pairs(v, result);
    result["cause"] = cause_json(v, row_values(v, ""), report);
    if (shown_as(v) == Shown::slower && session.base && session.head) result["steps"] = steps_of(compared, {v});
    if (const std::string command = rerun_command(session, v); !command.empty())
      result["steps"].push_back(pair("Measure it again", command));
    results.push_back(std::move(result));
  }
  for (const ComparisonResult& since : compared.since_release) {
    for (const Verdict& v : worst_first(since.verdicts)) {
      if (shown_as(v) != Shown::slower) continue;  // the others add nothing to the comparison with base
      json result = result_of(v, report);
      add_pairs(v, result);
      result["about"] = result["about"].get<std::string>() + (result["about"] == "" ? "" : ", ") + "since " +
                        visible(since.base.label);
      results.insert(std::find_if(results.begin(), results.end(), [](const json& r) { return r["tone"] != worse; }),
                     std::move(result));
    }
  }
  page["results"] = std::move(results);
  page["chance"] = interval_title(compared.verdicts);
  page["sides"] = sides_of(session.base, session.head, report);
  if (session.base && session.head) page["steps"] = steps_of(compared, compared.verdicts);
}

std::vector<Verdict> add_runs(const ComparedRuns& c, const ReportData& report, json& page) {
  std::vector<Verdict> verdicts;
  page["results"] = json::array();
  for (const ComparedSeries& row : c.rows) {
    Verdict v;
    v.series = row.head.series;
    v.verdict = row.verdict;
    v.base_median = row.base.median;
    v.head_median = row.head.median;
    v.change = row.change.estimate;
    if (std::isfinite(row.change.lo)) v.lo = row.change.lo;
    if (std::isfinite(row.change.hi)) v.hi = row.change.hi;
    v.error = 0.025;  // the error probability that compare_runs() uses
    v.pairs = std::int64_t(std::min(row.base.per_launch.size(), row.head.per_launch.size()));
    page["results"].push_back(result_of(v, report));
    verdicts.push_back(std::move(v));
  }
  const auto build = [](const StoredRun& run) {
    return Build{.key = "", .label = run.label, .commit = run.commit, .commit_time_s = {}};
  };
  page["chance"] = interval_title(verdicts);
  page["sides"] = sides_of(build(c.base), build(c.head), report);
  return verdicts;
}

}  // namespace page
