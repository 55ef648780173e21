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
  std::string across = {};       // a parameter of the benchmarks' names for the x-axis; without it, the chart has bars
  std::string question = {};     // is answered at the top of the report, or ""
  std::string answered_by = {};  // the id of the target that answers the question; "" means the chart's own ratios
  // Each row is a group of bars, or a line. It sets `id`, `title`, `benchmark`, `lane`, `impl`, `metric`, `versus` and
  // `bound`. Its target is ">= 1x" if it has `versus`; otherwise it has no limits and no unit.
  std::vector<Budget> rows = {};
};

// Throws Error(usage), with line and column.
std::vector<Chart> parse_charts(const std::string& text, const std::string& shown_as);

// Returns the charts of the project in that folder, or none if it has no such file. Throws Error(usage).
std::vector<Chart> charts_of(const std::string& project);

// Returns the rows of all charts. They tell what a run has to measure for the report: pass each to places_of(), like a
// target. A row's `bound` is one more implementation, which is always drawn. A row needs only the best platform of each
// suite, and no more precision than a few processes give, because it has no limit to decide.
std::vector<Budget> chart_rows(const std::vector<Chart>& charts);

}  // namespace budget
