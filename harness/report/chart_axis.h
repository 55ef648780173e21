// Chooses the range and the ticks of a declared chart's value axis.
#pragma once

#include <cstdint>
#include <nlohmann/json.hpp>
#include <span>
#include <string>

namespace page {

// `if_needed` means that the smallest value would be invisible on a linear axis.
enum class LogScale : std::uint8_t { never, if_needed, always };

// Returns {log, from, to, origin, ticks: [[value, text]]} for an axis that holds all `values`, which must not be empty.
// Bars start at `origin`. The axis is logarithmic for ratios (the unit "x"). For other units, `log_scale` decides;
// a linear axis includes 0.
nlohmann::json chart_axis(std::span<const double> values, const std::string& unit, LogScale log_scale);

}  // namespace page
