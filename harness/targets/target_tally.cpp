#include "harness/targets/target_tally.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>

#include "harness/targets/places.h"
#include "harness/targets/score.h"
#include "harness/text/plural.h"

namespace budget {

using namespace harness;

std::string TargetTally::text() const {
  return fmt::format("{} of {} {} met", met, number_of(measured, "target"), measured == 1 ? "is" : "are");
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

void mark_repeated_targets(std::span<const Budget> targets, Scorecard& card) {
  const auto key_of = [](const Budget& b) {
    return std::tuple(b.benchmark, b.source, b.lane, b.impl, b.metric, b.versus, b.reduction_of, b.differs_from,
                      b.overhead_over, b.reach.value_or(Target()).hi, b.target.lo, b.target.hi, b.target.unit);
  };
  std::map<decltype(key_of(Budget())), const Budget*> counted;
  for (const Budget& b : targets) {
    const Budget*& first = counted[key_of(b)];
    if (first == nullptr || b.tier < first->tier) first = &b;
  }
  for (std::size_t i = 0; i < targets.size(); ++i) {
    const Budget &b = targets[i], &first = *counted.at(key_of(b));
    if (&first == &b || (b.benchmark.empty() && b.source.empty())) continue;
    BudgetResult& r = card.budgets[i];
    r.repeats = first.id;
    r.note += fmt::format("{}counted as \"{}\"", r.note.empty() ? "" : "; ", first.title);
  }
}

std::vector<const BudgetResult*> missed_must_haves(const Scorecard& card) {
  std::vector<const BudgetResult*> missed;
  for (const BudgetResult& r : card.budgets) {
    if (r.status == TargetStatus::missed && r.tier == 1 && r.repeats.empty()) missed.push_back(&r);
  }
  return missed;
}

std::vector<MissGroup> miss_groups(std::span<const Budget> targets, const Scorecard& card) {
  MissGroup improvable{"can be improved"}, limited{"at this machine's limit"}, lacking{"needs more cores or time"},
      contradicting{"contradicts another target"};
  for (std::size_t i = 0; i < targets.size(); ++i) {
    const BudgetResult& r = card.budgets[i];
    if ((r.status != TargetStatus::missed && r.status != TargetStatus::unsure) || !r.repeats.empty()) continue;
    if (!targets[i].contradicts.empty()) {
      contradicting.targets.push_back(i);
    } else if (r.needs_more_cores || (r.status == TargetStatus::unsure && r.doubt.empty())) {
      lacking.targets.push_back(i);
    } else {  // A reason that is only a text may be anything, such as a flaw in the plan.
      (r.limited_by.empty() || r.limited_by == targets[i].bound ? improvable : limited).targets.push_back(i);
    }
  }
  std::vector groups = {improvable, limited, lacking, contradicting};
  std::erase_if(groups, [](const MissGroup& group) { return group.targets.empty(); });
  return groups;
}

std::string cases_text(const BudgetResult& result) {
  std::map<TargetStatus, std::size_t> cases = result.cases;
  const std::size_t met = cases[TargetStatus::met], missed = cases[TargetStatus::missed],
                    unsure = cases[TargetStatus::unsure];
  if (met + missed + unsure < 2) return "";
  std::string text = fmt::format("{} of {} cases met", met, met + missed + unsure);
  if (missed > 0) text += fmt::format(", {} missed", missed);
  return unsure == 0 ? text : text + fmt::format(", {} unsure", unsure);
}

std::string grade_text(const ScorePart& score, const Scorecard& card) {
  if (score.part == "overall" && !missed_must_haves(card).empty()) return "withheld: a must-have is missed";
  const std::string worst = grade(score.lo + 1e-9), best = grade(score.hi + 1e-9);
  return worst == best ? worst : worst + " to " + best;
}

std::optional<TargetTally> reached(const Scorecard& card) {
  TargetTally tally;
  tally.missed_musts = missed_must_haves(card).size();
  bool has_benchmark_result = false;
  for (const BudgetResult& r : card.budgets) {
    if (!r.repeats.empty()) continue;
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
