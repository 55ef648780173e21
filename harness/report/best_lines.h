// Finds which line of a chart is best at each point of its x-axis.
#pragma once

#include <string>
#include <vector>

#include "harness/report/chart_values.h"

namespace page {

// Returns a text such as "Best: ring at 5, 10 (up to 1.8× as good as the worst). All are within 4 % at 1". Lines are
// compared by their ratios in each round, or by their own intervals if they weren't measured in turns.
std::string best_lines_text(const budget::Chart& chart, const std::vector<ChartValue>& values);

}  // namespace page
