// Finds which line of a chart is best at each point of its x-axis.
#pragma once

#include <string>
#include <vector>

#include "harness/report/chart_values.h"

namespace page {

// Returns a text such as "Best: ring at agents = 5, 10", with the lead, and the points at which no line leads. Lines
// are compared by their ratios in each round, or by their own intervals if they weren't measured in turns.
std::string best_lines_text(const budget::Chart& chart, const std::vector<ChartValue>& values);

}  // namespace page
