#include "harness/record/plan_for_targets.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <set>

#include "harness/targets/gaps.h"
#include "harness/versions/target_suites.h"

namespace harness {
namespace {

budget::Place planned_place_of(const Task& task) {
  return {task.base.name, task.base.impl, task.base_arm->listing.lane};
}

// Whether the task runs on its suite's default platform.
bool is_best(const Task& task) { return task.base_arm->lane_arguments.empty(); }

bool is_on_demand(const Task& task) { return std::ranges::count(task.base.tags, "on-demand") > 0; }

budget::Gaps needed_by(const std::vector<budget::Budget>& targets, const std::vector<budget::Place>& offered,
                       const std::set<std::string>& best) {
  const std::vector<BudgetResult> unmeasured(targets.size());
  return budget::gaps_of(targets, unmeasured, offered, best);
}

}  // namespace

PlanForTargets plan_for_targets(const std::vector<budget::Budget>& targets, std::vector<Task> offered,
                                const Selection& selection) {
  std::vector<budget::Place> places, quick;  // a browser takes seconds to start, so must-haves that need one come later
  std::set<std::string> best;
  for (const Task& task : offered) {
    const bool is_named = is_best(task) && std::ranges::count(targets, task.base.name, &budget::Budget::benchmark) > 0;
    if (!is_on_demand(task) || is_named) places.push_back(planned_place_of(task));
    if (!is_on_demand(task) && !is_for_targets(task.base_arm->suite)) quick.push_back(planned_place_of(task));
    if (is_best(task) && !is_for_targets(task.base_arm->suite)) best.insert(task.base_arm->listing.lane);
  }
  std::vector<budget::Budget> musts;
  std::ranges::copy_if(targets, std::back_inserter(musts), [](const budget::Budget& b) { return b.tier == must_have; });
  const std::set<budget::Place> must_have_places = needed_by(musts, quick, best).places;
  const budget::Gaps needed = needed_by(targets, places, best);

  PlanForTargets plan{.beyond = needed.beyond};
  for (Task& task : offered) {
    const bool is_usual =
        is_best(task) && !is_for_targets(task.base_arm->suite) && selected(*task.base_arm, task.base, selection);
    if (must_have_places.contains(planned_place_of(task))) {
      plan.first.push_back(std::move(task));
    } else if (is_usual || needed.places.contains(planned_place_of(task))) {
      plan.then.push_back(std::move(task));
    }
  }
  return plan;
}

std::string must_haves_summary(const std::vector<budget::Budget>& targets, const Scorecard& card) {
  std::size_t reached = 0, all = 0;
  std::vector<std::string> missed, unsure;
  for (std::size_t i = 0; i < targets.size(); ++i) {
    const BudgetResult& result = card.budgets[i];
    if (targets[i].tier != must_have || !result.value) continue;
    ++all;
    reached += result.status == TargetStatus::met;
    const std::string text = fmt::format("{} ({})", result.title, result.target);
    if (result.status == TargetStatus::missed) missed.push_back(text);
    if (result.status == TargetStatus::unsure) unsure.push_back(text);
  }
  std::string line = fmt::format("must-haves  {} of {} are reached", reached, all);
  if (!missed.empty()) line += fmt::format("; missed: {}", fmt::join(missed, ", "));
  if (!unsure.empty()) line += fmt::format("; unsure: {}", fmt::join(unsure, ", "));
  return line;
}

}  // namespace harness
