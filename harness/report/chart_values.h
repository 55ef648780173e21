// Finds the values of the charts that a project declares. They're computed by the code that evaluates targets, so a
// benchmark shows the same value in a chart as in the table of targets.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "harness/store/store.h"
#include "harness/targets/charts.h"

namespace page {

// One bar, or one point of a line.
struct ChartValue {
  std::size_t row = 0;                // an index into the chart's rows
  harness::Series series = {};        // for a ratio, the project's own implementation
  harness::BudgetResult result = {};  // always has a value
  std::optional<double> limit = {};   // the value of the row's `bound`, in the same unit
  bool is_from_earlier_run = false;   // the newest run lacks this value
  budget::ValuesByRound rounds = {};  // for comparing the lines of a chart with `names_best`
};

// Returns the values of each chart, from the machine of the newest run. If a family has several platforms, such as
// native/avx2 and native/avx512, a row shows only the newest run's platform with the most results.
std::vector<std::vector<ChartValue>> chart_values(const std::vector<budget::Chart>& charts, harness::Store& store);

}  // namespace page
