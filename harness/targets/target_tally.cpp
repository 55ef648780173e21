#include "harness/targets/target_tally.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/terminal/plural.h"

namespace budget {

using namespace harness;

std::string TargetTally::text() const {
  return fmt::format("{} of {} {} reached", met, number_of(measured, "target"), measured == 1 ? "is" : "are");
}

std::string TargetTally::rest() const {
  if (missed_musts == 0) return "";
  return fmt::format(", {} {} not", number_of(missed_musts, "must-have"), missed_musts == 1 ? "is" : "are");
}

std::string TargetTally::open() const {
  std::string text;
  if (unmeasured > 0)
    text = fmt::format("{} {} measured yet", number_of(unmeasured, "target"), unmeasured == 1 ? "isn't" : "aren't");
  if (unmeasurable == 0) return text.empty() ? "" : text + ".";
  const std::string others = text.empty() ? number_of(unmeasurable, "target") : std::to_string(unmeasurable);
  return text + (text.empty() ? "" : ", and ") + others + " can't be measured here.";
}

std::vector<const BudgetResult*> missed_must_haves(const Scorecard& card) {
  std::vector<const BudgetResult*> missed;
  for (const BudgetResult& r : card.budgets) {
    if (r.status != TargetStatus::missed || r.tier != 1) continue;
    const bool is_listed = std::ranges::any_of(missed, [&](const BudgetResult* earlier) {
      return !r.benchmark.empty() && earlier->benchmark == r.benchmark && earlier->value == r.value;
    });
    if (!is_listed) missed.push_back(&r);
  }
  return missed;
}

std::optional<TargetTally> reached(const Scorecard& card) {
  TargetTally tally;
  tally.missed_musts = missed_must_haves(card).size();
  bool has_benchmark_result = false;
  for (const BudgetResult& r : card.budgets) {
    const TargetStatus status = r.status;
    tally.met += status == TargetStatus::met;
    tally.measured += status == TargetStatus::met || status == TargetStatus::missed || status == TargetStatus::unsure;
    tally.unmeasured += status == TargetStatus::unmeasured;
    tally.unmeasurable += status == TargetStatus::unmeasurable;
    has_benchmark_result = has_benchmark_result || (r.value && !r.benchmark.empty());
  }
  return card.session && has_benchmark_result ? std::optional(tally) : std::nullopt;
}

}  // namespace budget
