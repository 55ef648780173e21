// Plans a run that answers every target. It adds the platforms that targets compare with, suites that exist only for
// targets, and on-demand benchmarks that a target names. The must-haves are measured first.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/targets/budget.h"
#include "harness/versions/benchmark_selection.h"

namespace harness {

inline constexpr int must_have = 1;  // the tier

struct PlanForTargets {
  std::vector<Task> first = {}, then = {};
  std::vector<std::string> beyond = {};  // ids of targets that nothing here can measure
};

// Picks from `offered` the tasks that `selection` includes anyway, and those that the targets need.
PlanForTargets plan_for_targets(const std::vector<budget::Budget>& targets, std::vector<Task> offered,
                                const Selection& selection);

// Returns one line on the must-haves: how many are reached, and which are missed or unsure, with their values.
std::string must_haves_summary(const std::vector<budget::Budget>& targets, const Scorecard& card);

}  // namespace harness
