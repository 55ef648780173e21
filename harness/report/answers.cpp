// Answers the questions at the top of the report: the score, the must-haves, and the questions of declared charts.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "harness/config/policy.h"
#include "harness/report/json_helpers.h"
#include "harness/report/plan.h"
#include "harness/screens/advice.h"
#include "harness/targets/target_tally.h"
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

// Scores are rounded down, so a score of 100 appears only if every target is reached.
json score_answer(const ScorePart& overall, const Scorecard& card) {
  const auto rounded_down = [](double score) { return fmt::format("{:.0f}", std::floor(score + 1e-9)); };
  const std::string low = rounded_down(overall.lo), high = rounded_down(overall.hi);
  std::string text = "Grade " + budget::grade_text(overall, card);
  if (!overall.value) text += ". The score is a range because some targets have no value";
  const auto is_lower = [](const ScorePart& a, const ScorePart& b) { return a.hi < b.hi; };
  const ScorePart& weakest = *std::ranges::min_element(card.scores, is_lower);
  if (overall.value && weakest.hi < 100) text += ". The weakest part is " + weakest.part;
  return answer_facts("Score, out of 100", low == high ? low : low + " to " + high, "", text, "score");
}

std::optional<json> must_have_answer(const Scorecard& card) {
  const auto count = [&](TargetStatus status) {
    return std::size_t(
        std::ranges::count_if(card.budgets, [&](const BudgetResult& r) { return r.tier == 1 && r.status == status; }));
  };
  if (std::ranges::none_of(card.budgets, [](const BudgetResult& r) { return r.tier == 1; })) return std::nullopt;
  const std::size_t missed = budget::missed_must_haves(card).size();
  const std::string undecided =
      nonzero_counts({{count(TargetStatus::unsure), "unsure"},
                      {count(TargetStatus::unmeasured) + count(TargetStatus::unmeasurable), "not measured"}});
  if (missed > 0) {
    const std::string others_text = !undecided.empty()             ? "Of the others: " + undecided
                                    : count(TargetStatus::met) > 0 ? "The others are reached"
                                                                   : "";
    return answer_facts("Must-haves", fmt::format("{} missed", missed), worse, others_text, "must-haves");
  }
  if (undecided.empty()) return answer_facts("Must-haves", "All reached", better, "", "targets");
  return answer_facts("Must-haves", "None missed", "", "But " + undecided, "targets");
}

json answer_by_target(const std::string& question, const BudgetResult& r, const std::string& anchor) {
  if (!r.value) return answer_facts(question, "Not measured", "", r.title, anchor);
  const bool is_met = r.status == TargetStatus::met, is_missed = r.status == TargetStatus::missed;
  std::string text = fmt::format("{}: {}, target {}", r.title, screens::value_text(*r.value, r.unit), r.target);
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
  if (const auto overall = std::ranges::find(card.scores, "overall", &ScorePart::part); overall != card.scores.end())
    answers.push_back(score_answer(*overall, card));
  const std::size_t must_have_position = answers.size();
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
  if (answers.empty()) return;  // the headline already shows whether the must-haves are reached
  if (const std::optional<json> must_haves = must_have_answer(card))
    answers.insert(answers.begin() + std::ptrdiff_t(must_have_position), *must_haves);
  page["answers"] = std::move(answers);
}

}  // namespace page
