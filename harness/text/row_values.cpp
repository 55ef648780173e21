#include "harness/text/row_values.h"

#include <fmt/format.h>

#include <cmath>
#include <cstdlib>

#include "harness/model/figure.h"
#include "harness/text/rate.h"
#include "harness/text/rounding.h"

namespace harness {
namespace {

// Returns the value after rounding to the digits that quantity() shows.
double as_shown(double value, const std::string& unit) {
  const UnitScale scale = scale_of(value, unit);
  return std::strtod(quantity(value, unit).number.c_str(), nullptr) * scale.by / scale.times;
}

}  // namespace

std::optional<double> estimated_head(double base, double change, const Series& series) {
  const Figure figure(series);
  const double head = figure.value_after(base, change);
  const bool lost_ratio = figure.is_ratio() && head == 0;
  return std::isfinite(head) && !lost_ratio ? std::optional(head) : std::nullopt;
}

std::optional<double> estimated_head(const Verdict& v) {
  const auto head = v.base_median && v.change ? estimated_head(*v.base_median, *v.change, v.series) : std::nullopt;
  return head ? head : v.head_median;
}

RowValues row_values(double base, double head, double change, const Series& series, bool utf8) {
  const std::string unit = shown_unit(series);
  const std::optional<double> estimate = estimated_head(base, change, series);
  head = estimate.value_or(head);
  RowValues plain{quantity(base, unit, utf8), quantity(head, unit, utf8), as_shown(base, unit), as_shown(head, unit)};
  const Quantity wanted = change_quantity(change, series, base);
  const bool is_relative = Figure(series).is_ratio() || ratio_of_rate(change, series, base);
  if (!estimate || !is_relative || wanted.unit != " %" || plain.base_value == 0) return plain;
  const auto gives_change = [&](double shown_head) {
    // The margin keeps the result away from a tie, which a reader might round the other way.
    for (const double margin : {1 - 1e-9, 1 + 1e-9}) {
      const double seen = Figure(series).change(plain.base_value, margin * shown_head);
      if (change_quantity(seen, series, plain.base_value) != wanted) return false;
    }
    return true;
  };
  if (gives_change(plain.head_value)) return plain;
  // The rounding of the two values has added up, so this tries their neighbours, and then more digits.
  const UnitScale scale = scale_of(head, unit, utf8);
  const double number = head / base * plain.base_value * scale.times / scale.by;
  const std::size_t point = plain.head.number.find('.');
  const int usual_decimals = point == std::string::npos ? 0 : int(plain.head.number.size() - point - 1);
  constexpr int max_extra_decimals = 4;
  for (int decimals = usual_decimals; decimals <= usual_decimals + max_extra_decimals; ++decimals) {
    const double step = std::pow(10.0, -decimals);
    for (const int steps : {0, -1, 1}) {
      const double candidate = (std::round(number / step) + steps) * step, value = candidate * scale.by / scale.times;
      if (gives_change(value))
        return {plain.base, {fmt::format("{:.{}f}", candidate, decimals), scale.unit}, plain.base_value, value};
    }
  }
  return plain;
}

RowValues row_values(const Verdict& v, const std::string& absent, bool utf8) {
  if (v.base_median && v.head_median && v.change) {
    RowValues values = row_values(*v.base_median, *v.head_median, *v.change, v.series, utf8);
    // The new value is the old one with the change applied, so it's no more exact than the change.
    const auto low = estimated_head(*v.base_median, v.lo.value_or(0), v.series);
    const auto high = estimated_head(*v.base_median, v.hi.value_or(0), v.series);
    if (v.lo && v.hi && low && high &&
        rounded_change(*v.change, v) != change_quantity(*v.change, v.series, *v.base_median))
      values.head = quantity_within(values.head_value, std::abs(*high - *low), shown_unit(v.series), utf8);
    return values;
  }
  const auto shown = [&](const std::optional<double>& x) {
    return x ? quantity(*x, shown_unit(v.series), utf8) : Quantity{absent};
  };
  return {shown(v.base_median), shown(v.head_median), v.base_median.value_or(0), v.head_median.value_or(0)};
}

}  // namespace harness
