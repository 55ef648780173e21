// The charts that a project declares for its report, in baselines/charts.toml (baselines/README.md has the keys). Each
// row of a chart names its benchmarks in the same way as a target, so that the same code selects and evaluates both.
#pragma once

#include <string>
#include <vector>

#include "harness/targets/budget.h"

namespace budget {

inline constexpr const char* charts_path = "baselines/charts.toml";

struct Chart {
  std::string category = {}, title = {}, note = {};
  std::string across = {};       // the benchmark parameter on the x-axis; if empty, this is a bar chart
  std::string question = {};     // a question that's answered at the top of the report, or ""
  std::string answered_by = {};  // the id of the target that answers the question; "" means the chart's own ratios
  // Each row is a group of bars, or a line. It sets `id`, `title`, `benchmark`, `lane`, `impl`, `metric`, `versus` and
  // `bound`. Its target is ">= 1x" if it has `versus`; otherwise it has no limits and no unit.
  std::vector<Budget> rows = {};
  bool names_best = false;  // whether to say which line is best at each value of `across`
};

// Throws Error(usage), with the line and column of the problem.
std::vector<Chart> parse_charts(const std::string& text, const std::string& shown_as);

// Returns the charts of the project in the folder `project`, or none if it has no charts file. Throws Error(usage).
std::vector<Chart> charts_of(const std::string& project);

// Returns the rows of all charts. They determine what a run has to measure for the report: pass each to places_of(),
// like a target. A row's `bound` is an additional implementation, which is always drawn. A row needs only the best
// platform of each suite, and no more precision than a few processes give, because it isn't checked against a limit.
std::vector<Budget> chart_rows(const std::vector<Chart>& charts);

}  // namespace budget
