// Finds what a run has to measure to answer every target and fill every chart. That includes the platforms that targets
// compare with, suites that exist only for targets, and on-demand benchmarks that a target names.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/targets/budget.h"
#include "harness/targets/places.h"
#include "harness/versions/benchmark_selection.h"

namespace harness {

inline constexpr int must_have = 1;  // the tier

budget::Place place_of_task(const Task& task);
bool is_on_demand(const Task& task);
// Whether `run` reports the change since the previous run. Other benchmarks are only measured for targets and charts.
bool has_own_history(const Task& task);

// A value, or a ratio of two, that a target or a row of a chart uses.
struct Need {
  budget::Place own;
  std::optional<budget::Place> other = {};
  bool is_for_chart = false;
  std::string line_chart = {};  // the chart, if this is a point of a line
  double x = 0;                 // its position there
  bool is_bound = false;        // `other` is a limit of the machine, such as its arithmetic alone.
};

// Returns the values and ratios that targets and charts need from the offered tasks, including their bounds. A need may
// occur several times. Charts use the best platform of each suite. They also use a platform of a target-only suite if a
// target needs that platform anyway.
std::vector<Need> needs_of(std::span<const budget::Budget> targets, std::span<const budget::Budget> chart_rows,
                           std::span<const Task> offered);

}  // namespace harness
