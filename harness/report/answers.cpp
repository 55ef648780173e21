// Answers the questions at the top of the report: the must-haves, and those of declared charts. The score isn't among
// them, because a mean stays high even if many targets are missed.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "harness/config/policy.h"
#include "harness/report/json_helpers.h"
#include "harness/report/plan.h"
#include "harness/screens/advice.h"
#include "harness/text/printable_text.h"

namespace page {
namespace {

using namespace harness;

json answer_facts(const std::string& question, const std::string& answer, const char* tone, const std::string& text,
                  const std::string& anchor) {
  return {{"question", visible(question)}, {"answer", answer}, {"tone", tone}, {"text", visible(text)}, {"to", anchor}};
}

// Returns a text such as "6 faster, 3 level", omitting counts of 0.
std::string nonzero_counts(const std::vector<std::pair<std::size_t, const char*>>& counts) {
  std::vector<std::string> parts;
  for (const auto& [count, word] : counts) {
    if (count > 0) parts.push_back(fmt::format("{} {}", count, word));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::optional<json> must_have_answer(const Scorecard& card) {
  if (std::ranges::count(card.budgets, 1, &BudgetResult::tier) == 0) return std::nullopt;
  std::size_t met = 0, missed = 0, unsure = 0, unmeasured = 0;
  for (const BudgetResult& r : card.budgets) {
    if (r.tier != 1 || !r.repeats.empty()) continue;
    ++(r.status == TargetStatus::met      ? met
       : r.status == TargetStatus::missed ? missed
       : r.status == TargetStatus::unsure ? unsure
                                          : unmeasured);
  }
  const std::string text = nonzero_counts({{met, "met"}, {unsure, "unsure"}, {unmeasured, "not measured"}});
  if (missed > 0) return answer_facts("Must-haves", fmt::format("{} missed", missed), worse, text, "must-haves");
  if (unsure + unmeasured == 0) return answer_facts("Must-haves", "All met", better, "", "must-haves");
  return answer_facts("Must-haves", "None missed", "", text, "must-haves");
}

json answer_by_target(const std::string& question, const BudgetResult& r, const std::string& anchor) {
  if (!r.value) return answer_facts(question, "Not measured", "", r.title, anchor);
  const bool is_met = r.status == TargetStatus::met, is_missed = r.status == TargetStatus::missed;
  // If the target is undecided, the interval still tells the reader roughly what the answer is.
  const std::string value = !is_met && !is_missed && r.lo && r.hi
                                ? screens::value_text(*r.lo, r.unit) + " to " + screens::value_text(*r.hi, r.unit)
                                : screens::value_text(*r.value, r.unit);
  std::string text = fmt::format("{}: {}, target {}", r.title, value, r.target);
  if (!r.limited_by.empty()) text = r.limited_by + "; " + text;
  if (is_met) return answer_facts(question, "Yes", better, text, anchor);
  return answer_facts(question, is_missed ? "No" : "Unsure", is_missed ? worse : "", text, anchor);
}

// A ratio counts as ahead or behind if it's beyond the gate's default tolerance and its interval excludes 1.
json answer_by_ratios(const budget::Chart& chart, const std::vector<ChartValue>& values, const std::string& anchor) {
  if (values.empty()) return answer_facts(chart.question, "Not measured", "", "", anchor);
  const double margin = 1 + Policy().tolerance;
  std::size_t ahead = 0, behind = 0, tied = 0, unsure = 0, missing = 0;
  double sum_of_logs = 0;
  for (const ChartValue& value : values) {
    const BudgetResult& r = value.result;
    sum_of_logs += std::log(*r.value);
    if (*r.value <= margin && *r.value >= 1 / margin) {
      ++tied;
    } else if (r.lo.value_or(0) > 1) {
      ++ahead;
    } else if (r.hi.value_or(1) < 1) {
      ++behind;
    } else {
      ++unsure;
    }
  }
  for (std::size_t row = 0; row < chart.rows.size(); ++row)
    missing += std::ranges::none_of(values, [&](const ChartValue& value) { return value.row == row; });
  std::string text = fmt::format(
      "{:.2f}× as fast (geometric mean): {}", std::exp(sum_of_logs / double(values.size())),
      nonzero_counts(
          {{ahead, "ahead"}, {tied, "level"}, {behind, "behind"}, {unsure, "unsure"}, {missing, "not measured"}}));
  if (const auto earlier_count = std::ranges::count_if(values, &ChartValue::is_from_earlier_run); earlier_count > 0)
    text += fmt::format("; {} from an earlier run", earlier_count);
  const std::size_t total = values.size() + missing;
  if (2 * ahead > total)
    return answer_facts(chart.question, behind + missing == 0 ? "Yes" : "Mostly", better, text, anchor);
  if (2 * behind > total) return answer_facts(chart.question, "No", worse, text, anchor);
  if (2 * (unsure + missing) >= total) return answer_facts(chart.question, "Unsure", "", text, anchor);
  if (ahead > 0) return answer_facts(chart.question, "Partly", "", text, anchor);
  return answer_facts(chart.question, behind > 0 ? "No" : "Level", behind > 0 ? worse : "", text, anchor);
}

}  // namespace

void add_answers(const Plan& plan, json& page) {
  json answers = json::array();
  const Scorecard& card = plan.card;
  for (std::size_t i = 0; i < plan.charts.size(); ++i) {
    const budget::Chart& chart = plan.charts[i];
    if (chart.question.empty()) continue;
    const std::string anchor = page["charts"][i]["id"];
    const auto target = std::ranges::find(card.budgets, chart.answered_by, &BudgetResult::budget);
    if (chart.answered_by.empty()) {
      answers.push_back(answer_by_ratios(chart, plan.values[i], anchor));
    } else if (target != card.budgets.end()) {
      answers.push_back(answer_by_target(chart.question, *target, anchor));
    } else {
      add_plan_warning(chart.title, fmt::format("no target has the id '{}'; correct answered_by", chart.answered_by),
                       page);
    }
  }
  if (answers.empty() && card.scores.empty()) return;  // the headline already shows whether the must-haves are met
  if (const std::optional<json> must_haves = must_have_answer(card)) answers.insert(answers.begin(), *must_haves);
  page["answers"] = std::move(answers);
}

}  // namespace page
