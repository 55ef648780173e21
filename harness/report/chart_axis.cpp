#include "harness/report/chart_axis.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

#include "harness/text/printable_text.h"
#include "harness/text/quantity.h"

namespace page {
namespace {

using nlohmann::json;

json axis_tick(double value, const std::string& unit) {
  if (unit == "x") return {value, fmt::format("{:g}×", value)};
  if (value == 0) return {value, "0"};
  const harness::UnitScale scale = harness::scale_of(value * (1 + 1e-9), unit, true);  // 1 ms rather than 1000 µs
  return {value, harness::visible(fmt::format("{:.4g}{}", value * scale.times / scale.by, scale.unit))};
}

// Returns the first of 1, 2, 3, 5, 10, 20 and so on that is at least `ratio`.
double round_ratio_from(double ratio) {
  const double power = std::pow(10.0, std::floor(std::log10(ratio)));
  for (const int digit : {1, 2, 3, 5}) {
    if (digit * power >= ratio) return digit * power;
  }
  return 10 * power;
}

// Both ends have a tick. One that would be too close to an end is left out, except for 1.
json ratio_axis(double min_value, double max_value) {
  constexpr double min_gap = 0.14;  // a fraction of the axis
  const double to = round_ratio_from(std::max(max_value, 2.0));
  double from = 1;
  for (double power = 0.1; from > min_value; power /= 10) {
    for (const int digit : {7, 5, 2, 1}) {
      from = digit * power;
      if (from <= min_value) break;
    }
  }
  const double span = to / from, gap = std::pow(span, min_gap);
  json ticks = json::array();
  if (from * gap < 1 || from == 1) ticks.push_back(axis_tick(from, "x"));
  for (int power = int(std::floor(std::log10(from))); power <= int(std::log10(to)); ++power) {
    for (const int digit : {1, 2, 5}) {
      const double value = digit * std::pow(10.0, power);
      const bool has_room = value > from * gap && value < to / gap && (digit == 1 || span < 30);
      if (value == 1 ? from < 1 : has_room) ticks.push_back(axis_tick(value, "x"));
    }
  }
  ticks.push_back(axis_tick(to, "x"));
  return {{"log", true}, {"from", from}, {"to", to}, {"origin", 1}, {"ticks", std::move(ticks)}};
}

// Ticks are at powers of 1,000 if there's no room for each power of 10, so that they read 1 ns, 1 µs, 1 ms.
json logarithmic_axis(double min_value, double max_value, const std::string& unit) {
  const int first = int(std::floor(std::log10(min_value / 2)));
  int last = int(std::ceil(std::log10(max_value)));
  if (last - first > 4 && (last - 1) % 3 == 0) ++last;  // The last tick needs room.
  json ticks = json::array();
  for (int power = first; power <= last; ++power) {
    if (last - first <= 4 || power % 3 == 0 || power == last) ticks.push_back(axis_tick(std::pow(10.0, power), unit));
  }
  const double from = std::pow(10.0, first);
  return {{"log", true}, {"from", from}, {"to", std::pow(10.0, last)}, {"origin", from}, {"ticks", std::move(ticks)}};
}

json linear_axis(double min_value, double max_value, const std::string& unit) {
  const double span = max_value > min_value ? max_value - min_value : 1;
  const harness::UnitScale scale = harness::scale_of(span, unit, true);
  const double smallest_step = span * scale.times / scale.by / 4;  // in the unit that's shown, such as MiB
  const double power = std::pow(10.0, std::floor(std::log10(smallest_step))), mantissa = smallest_step / power;
  const double rounded_mantissa = mantissa <= 1     ? 1
                                  : mantissa <= 2   ? 2
                                  : mantissa <= 2.5 ? 2.5
                                  : mantissa <= 5   ? 5
                                                    : 10;
  const double step = rounded_mantissa * power * scale.by / scale.times;
  const int first = int(std::floor(min_value / step)), last = std::max(first + 1, int(std::ceil(max_value / step)));
  json ticks = json::array();
  for (int i = first; i <= last; ++i) ticks.push_back(axis_tick(i * step, unit));
  return {{"log", false}, {"from", first * step}, {"to", last * step}, {"origin", 0}, {"ticks", std::move(ticks)}};
}

}  // namespace

json chart_axis(std::span<const double> values, const std::string& unit, LogScale log_scale) {
  constexpr double max_linear_span = 30;
  const auto [min_value, max_value] = std::ranges::minmax(values);
  if (unit == "x" && min_value > 0) return ratio_axis(min_value, max_value);
  const bool is_wide = max_value > max_linear_span * min_value;
  if (min_value > 0 && (log_scale == LogScale::always || (log_scale == LogScale::if_needed && is_wide)))
    return logarithmic_axis(min_value, max_value, unit);
  return linear_axis(std::min(min_value, 0.0), std::max(max_value, 0.0), unit);
}

}  // namespace page
