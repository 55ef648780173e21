// Chooses the range and the ticks of a declared chart's value axis.
#pragma once

#include <nlohmann/json.hpp>
#include <span>
#include <string>

namespace page {

// Returns {log, from, to, origin, ticks: [[value, text]]} for an axis that holds all `values`, which must not be empty.
// Bars start at `origin`. The axis is logarithmic for ratios (the unit "x"). For other units it's linear and includes
// 0, unless `may_be_logarithmic` is set and the smallest value would be invisible on a linear axis.
nlohmann::json chart_axis(std::span<const double> values, const std::string& unit, bool may_be_logarithmic);

}  // namespace page
