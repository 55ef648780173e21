// Shows the targets of a project (baselines/targets.toml) with their measured values.
#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "harness/error.h"
#include "harness/report/json_helpers.h"
#include "harness/report/sections.h"
#include "harness/targets/places.h"
#include "harness/targets/scorecard.h"
#include "harness/targets/target.h"
#include "harness/targets/target_tally.h"
#include "harness/terminal/printable_text.h"
#include "harness/terminal/screens/advice.h"

namespace page {
namespace {

using namespace harness;
using budget::Budget;

// Returns how many times better than its target a value is: 0.1 is ten times worse.
json times_better(const budget::Target& target, const BudgetResult& r) {
  if (!r.value || target.lo.value_or(0) < 0 || target.hi.value_or(0) < 0) return nullptr;
  const double value = *r.value;
  if (target.lo && value < *target.lo) return rounded(value / *target.lo);
  if (target.hi && value > *target.hi) return rounded(*target.hi / value);
  if (target.lo && target.hi) return 1;
  return rounded(target.hi ? *target.hi / std::max(value, 1e-300) : *target.lo > 0 ? value / *target.lo : 1);
}

// Puts a command in backticks, as everywhere on the page.
std::string with_code(const std::string& line) {
  const std::size_t command = line.find("swarmperf ");
  return command == std::string::npos ? line : line.substr(0, command) + "`" + line.substr(command) + "`";
}

json result_of(const Budget& b, const BudgetResult& r) {
  const auto value = [&](const std::optional<double>& x) { return x ? screens::value_text(*x, r.unit) : ""; };
  return {{"section", visible(r.section)},
          {"title", visible(r.title)},
          {"value", value(r.value)},
          {"interval", r.lo && r.hi ? value(r.lo) + " to " + value(r.hi) : ""},
          {"target", visible(r.target)},
          {"status", r.status},
          {"tier", r.tier},
          {"times", times_better(budget::in_unit(b.target, r.unit), r)},
          {"benchmark", visible(r.benchmark)},
          {"note", visible(r.note)},
          {"advice", visible(with_code(screens::advice(b, r)))}};
}

json score_of(const ScorePart& s) {
  return {s.part, s.value ? fmt::format("{:.1f}", *s.value) : fmt::format("{:.0f} to {:.0f}", s.lo, s.hi), s.grade,
          fmt::format("{:.0f} %", 100 * s.weight)};
}

// Returns the limit to draw in the benchmark's chart. Only an absolute upper bound on the primary metric is drawn.
std::optional<TargetLimit> limit_of(const Budget& b, const BudgetResult& r) {
  const std::size_t space = r.benchmark.rfind(' ');
  const bool is_absolute =
      b.metric.empty() && budget::compared_with(b).empty() && !b.reach && b.target.hi && !b.target.lo;
  if (!r.value || !is_absolute || space == std::string::npos) return std::nullopt;
  return TargetLimit{r.benchmark.substr(0, space), r.benchmark.substr(space + 1), *budget::in_unit(b.target, r.unit).hi,
                     "target " + visible(r.target)};
}

}  // namespace

void add_targets(ReportData& report, json& page) {
  if (report.options.project.empty()) return;
  std::optional<budget::Targets> targets;
  try {
    targets = budget::targets_of(report.options.project);
  } catch (const Error& error) {  // the rest of the page doesn't need the targets
    page["notes"].push_back({{"code", ""}, {"subject", "targets"}, {"text", visible(error.what())}, {"urgent", true}});
    return;
  }
  if (!targets) return;
  const Scorecard card = budget::scorecard(*targets, *report.store, budget::newest_machine(*report.store));
  const std::optional<budget::TargetTally> reached = budget::reached(card);
  if (!reached) return;
  json list = json::array(), scores = json::array(), earlier = json::array();
  for (std::size_t i = 0; i < card.budgets.size(); ++i) {
    const BudgetResult& r = card.budgets[i];
    list.push_back(result_of(targets->budgets[i], r));
    if (auto limit = limit_of(targets->budgets[i], r)) report.limits.push_back(std::move(*limit));
  }
  for (const ScorePart& s : card.scores) scores.push_back(score_of(s));
  // Only the last scorecard of each run counts, because every call of `swarmperf targets` stores one.
  std::optional<std::int64_t> last;
  for (const Scorecard& before : report.store->history().scorecards()) {
    for (const ScorePart& s : before.scores) {
      if (s.part != "overall") continue;
      if (!earlier.empty() && before.session == last) earlier.erase(earlier.size() - 1);
      earlier.push_back({trend::day_text(before.at_ns), score_of(s)[1]});
      last = before.session;
    }
  }
  page["targets"] = {{"text", reached->text()},      {"rest", reached->rest()}, {"missed", reached->missed_musts},
                     {"open", reached->open()},      {"list", std::move(list)}, {"scores", std::move(scores)},
                     {"earlier", std::move(earlier)}};
}

}  // namespace page
