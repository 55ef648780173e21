// Shows the targets of a project (baselines/targets.toml) with their measured values, and adds the rest of its plan.
#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "harness/report/json_helpers.h"
#include "harness/report/must_haves.h"
#include "harness/report/plan.h"
#include "harness/report/sections.h"
#include "harness/report/target_text.h"
#include "harness/runs/branch_history.h"
#include "harness/screens/advice.h"
#include "harness/support/error.h"
#include "harness/targets/places.h"
#include "harness/targets/scorecard.h"
#include "harness/targets/target.h"
#include "harness/targets/target_tally.h"
#include "harness/text/printable_text.h"

namespace page {
namespace {

using namespace harness;
using budget::Budget;

// Returns the factor by which a value beats its target: 2 is twice as good, and 0.1 is ten times worse.
json times_better(const budget::Target& target, const BudgetResult& r) {
  if (!r.value || target.lo.value_or(0) < 0 || target.hi.value_or(0) < 0) return nullptr;
  const double value = *r.value;
  if (target.lo && value < *target.lo) return rounded(value / *target.lo);
  if (target.hi && value > *target.hi) return rounded(*target.hi / value);
  if (target.lo && target.hi) return 1;
  return rounded(target.hi ? *target.hi / std::max(value, 1e-300) : *target.lo > 0 ? value / *target.lo : 1);
}

// Puts a command in backticks, as everywhere on the page.
std::string with_command_in_backticks(const std::string& line) {
  const std::size_t command = line.find("swarmperf ");
  return command == std::string::npos ? line : line.substr(0, command) + "`" + line.substr(command) + "`";
}

std::string cause_of_miss(const BudgetResult& r) {
  if (r.status != TargetStatus::missed || !r.limited_by.empty()) return r.limited_by;
  return "no known limit explains it" + (r.benchmark.empty() ? "" : "; the place to improve is " + r.benchmark);
}

json result_of(const Budget& b, const BudgetResult& r) {
  const auto value = [&](const std::optional<double>& x) {
    return !x ? "" : r.unit == "B" ? in_unit_of_limit(*x, r.unit, b.target) : screens::value_text(*x, r.unit);
  };
  return {{"section", visible(r.section)},
          {"title", visible(r.title)},
          {"value", value(r.value)},
          {"interval", r.lo && r.hi ? value(r.lo) + " to " + value(r.hi) : ""},
          {"target", visible(r.target)},
          {"limit", visible(limit_text(b.target))},
          {"summary", visible(result_summary(b.target, r))},
          {"status", r.status},
          {"tier", r.tier},
          {"times", times_better(budget::in_unit(b.target, r.unit), r)},
          {"benchmark", visible(r.benchmark)},
          {"limited_by", visible(r.limited_by)},
          {"cause", visible(cause_of_miss(r))},
          {"note", visible(r.note)},
          {"cases", budget::cases_text(r)},
          {"repeats", !r.repeats.empty()},
          {"advice", visible(with_command_in_backticks(screens::advice(b, r)))}};
}

json must_have_facts(const Plan& plan, const MustHaveTable& table) {
  json rows = json::array(), platforms = json::array();
  for (const std::string& platform : table.platforms) platforms.push_back(visible(platform));
  for (const MustHaveRow& row : table.rows) {
    json cells = json::array();
    for (const std::string& platform : table.platforms) {
      const auto cell = row.by_platform.find(platform);
      cells.push_back(cell == row.by_platform.end() ? json() : result_of(cell->second.target, cell->second.result));
    }
    rows.push_back({{"target", row.target}, {"caveat", visible(plan.targets[row.target].caveat)}, {"cells", cells}});
  }
  return {{"platforms", std::move(platforms)}, {"rows", std::move(rows)}};
}

std::string score_text(const ScorePart& s) {
  if (s.value) return fmt::format("{:.1f}", *s.value);
  const std::string lo = fmt::format("{:.0f}", s.lo), hi = fmt::format("{:.0f}", s.hi);
  return lo == hi ? lo : lo + " to " + hi;
}

// Finds the limits to draw in each history. A target for a ratio of two benchmarks has no place there.
void add_target_limits(const std::vector<Budget>& targets, ReportData& report) {
  for (const SeriesHistory& h : report.trends.histories) {
    const Series& s = h.stored.series;
    const std::string unit = s.kind == MetricKind::share ? "share" : s.unit;
    std::set<double> drawn;
    for (const Budget& b : targets) {
      const bool is_absolute = !b.benchmark.empty() && budget::compared_with(b).empty() && !b.reach;
      if (!is_absolute || !(b.metric.empty() ? s.primary : b.metric == s.metric) ||
          !budget::fits(b, {s.benchmark, s.impl, plain_lane(s.lane)}))
        continue;
      const budget::Target limits = budget::in_unit(b.target, unit);
      for (const std::optional<double>& end : {limits.lo, limits.hi}) {
        if (end && limits.unit == unit && drawn.insert(*end).second)
          report.limits.push_back({s.benchmark, s.lane, *end, "target " + visible(limits.text), h.stored.id});
      }
    }
  }
}

void add_target_results(const Plan& plan, const budget::TargetTally& tally, ReportData& report, json& page) {
  const Scorecard& card = plan.card;
  json list = json::array(), scores = json::array(), earlier = json::array();
  for (std::size_t i = 0; i < card.budgets.size(); ++i) {
    const BudgetResult& r = card.budgets[i];
    list.push_back(result_of(plan.targets[i], r));
  }
  for (const ScorePart& s : card.scores)
    scores.push_back({s.part, score_text(s), budget::grade_text(s, card), fmt::format("{:.0f} %", 100 * s.weight)});
  // Only the last scorecard of each run counts, because every call of `swarmperf targets` stores one.
  std::optional<std::int64_t> last_session;
  for (const Scorecard& past_card : report.store->history().scorecards()) {
    for (const ScorePart& s : past_card.scores) {
      if (s.part != "overall") continue;
      if (!earlier.empty() && past_card.session == last_session) earlier.erase(earlier.size() - 1);
      earlier.push_back({trend::day_text(past_card.at_ns), score_text(s)});
      last_session = past_card.session;
    }
  }
  json groups = json::array();
  for (const budget::MissGroup& group : budget::miss_groups(plan.targets, card))
    groups.push_back({{"name", group.name}, {"targets", group.targets}});
  page["targets"] = {{"groups", std::move(groups)},  {"text", tally.text()},         {"rest", tally.rest()},
                     {"missed", tally.missed_musts}, {"open", tally.open()},         {"list", std::move(list)},
                     {"scores", std::move(scores)},  {"earlier", std::move(earlier)}};
  if (const MustHaveTable table = must_have_table(plan, *report.store); !table.rows.empty())
    page["targets"]["must_haves"] = must_have_facts(plan, table);
}

Plan read_plan(const ReportData& report, json& page) {
  Plan plan;
  try {
    if (std::optional<budget::Targets> targets = budget::targets_of(report.options.project)) {
      plan.card = budget::scorecard(*targets, *report.store, budget::newest_machine(*report.store));
      plan.targets = std::move(targets->budgets);
    }
  } catch (const Error& error) {
    if (error.exit != Exit::usage) throw;
    add_plan_warning("targets", error.what(), page);
  }
  try {
    plan.charts = budget::charts_of(report.options.project);
  } catch (const Error& error) {
    add_plan_warning("charts", error.what(), page);
  }
  if (!plan.charts.empty()) plan.values = chart_values(plan.charts, *report.store);
  // If no chart has a value, the results belong to another project.
  if (std::ranges::all_of(plan.values, [](const auto& values) { return values.empty(); })) plan.charts.clear();
  return plan;
}

}  // namespace

void add_plan_warning(const std::string& subject, const std::string& text, json& page) {
  page["notes"].push_back({{"code", ""}, {"subject", visible(subject)}, {"text", visible(text)}, {"urgent", true}});
}

void add_targets(ReportData& report, json& page) {
  if (report.options.project.empty()) return;
  const Plan plan = read_plan(report, page);
  add_target_limits(plan.targets, report);
  // A backfill of a few benchmarks would leave most targets and charts empty.
  const RunPurpose purpose = run_purpose_of(report.measured.session.details);
  if (!purpose.backfill.empty() && !purpose.is_whole_suite && report.has_history()) return;
  const std::optional<budget::TargetTally> tally = budget::reached(plan.card);
  if (tally) add_target_results(plan, *tally, report, page);
  add_declared_charts(plan, page);
  if (tally || !plan.charts.empty()) add_answers(plan, page);
}

}  // namespace page
