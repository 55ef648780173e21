#include "harness/text/rounding.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <limits>

#include "harness/model/figure.h"

namespace harness {
namespace {

constexpr double unknown_points = std::numeric_limits<double>::infinity();

// Returns infinity for a change that isn't shown in per cent, such as one of 100 times.
double percent_of_change(const std::optional<double>& change, const Verdict& v) {
  constexpr int decimals = 9;  // With one, -4.49 % would first become -4.5 %, and then -5 %.
  const Quantity shown = change ? change_quantity(*change, v.series, v.base_median.value_or(0), decimals) : Quantity();
  return shown.unit == " %" ? std::strtod(shown.number.c_str(), nullptr) : unknown_points;
}

}  // namespace

Quantity quantity_within(double value, double width, const std::string& unit, bool utf8) {
  Quantity shown = quantity(value, unit, utf8);
  if (!(width > 0) || !std::isfinite(width) || !std::isfinite(value) || value == 0) return shown;
  const UnitScale scale = scale_of(value, unit, utf8);
  const double number = value * scale.times / scale.by;
  const int supported = 1 - int(std::floor(std::log10(width * scale.times / scale.by)));
  const int magnitude = int(std::floor(std::log10(std::abs(number))));
  const int decimals = std::clamp(supported, -magnitude, 3 - magnitude);  // one to four significant digits
  const double step = std::pow(10.0, -decimals);
  const double rounded = std::round(number / step) * step;
  if (unit == "s" && std::abs(rounded) >= 1000 && scale.times > 1)
    return {rounded < 0 ? "-1.0" : "1.0", scale_of(2 * rounded / scale.times, unit, utf8).unit};
  shown.number = fmt::format("{:.{}f}", rounded, std::max(decimals, 0));
  return shown;
}

Quantity rounded_change(double change, const Verdict& v) {
  constexpr double min_points_for_whole_percent = 10, min_percent_for_factor = 100, min_points_for_whole_factor = 100;
  Quantity exact = change_quantity(change, v.series, v.base_median.value_or(0));
  if (exact.unit.starts_with('x') && v.lo && v.hi) {
    const auto factor_of = [&](double end) { return std::exp(std::abs(end)); };
    const double factor = std::strtod(exact.number.c_str(), nullptr),
                 width = std::abs(factor_of(*v.hi) - factor_of(*v.lo));
    const double step = std::pow(10.0, std::floor(std::log10(factor)) - 1);  // two digits
    if (Figure(v.series).is_ratio() && width >= step && factor < 1e9)
      return {fmt::format("{:.0f}", std::round(factor / step) * step), exact.unit};
  }
  if (exact.unit != " %" || (v.error.value_or(0) == 0 && v.lo == v.hi)) return exact;
  const double points = std::abs(percent_of_change(v.hi, v) - percent_of_change(v.lo, v));
  if (points < min_points_for_whole_percent) return exact;
  const double percent = percent_of_change(change, v), factor = 1 + percent / 100;
  if (percent > 0 && percent_of_change(v.change, v) >= min_percent_for_factor) {
    const bool has_decimal = factor < 9.95 || points < min_points_for_whole_factor;
    return {fmt::format("{:.{}f}", factor, int(has_decimal)),
            v.series.kind == MetricKind::time ? "x slower" : "x more"};
  }
  return {fmt::format("{:+d}", std::lround(percent)), exact.unit};
}

}  // namespace harness
