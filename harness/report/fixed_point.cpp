#include "harness/report/fixed_point.h"

#include <algorithm>
#include <cmath>
#include <vector>

#include "harness/stats/summary.h"

namespace page {

using nlohmann::json;

FixedPoint::FixedPoint(std::span<const double> values, const std::string& unit) {
  constexpr int significant_digits = 4, max_decimals = 12;
  std::vector<double> magnitudes;
  for (const double value : values) {
    if (std::isfinite(value) && value != 0) magnitudes.push_back(std::abs(value));
  }
  if (magnitudes.empty()) magnitudes.push_back(1);
  const double median_magnitude = stats::median(magnitudes);
  scale_ = harness::scale_of(median_magnitude, unit, true);
  const double scaled_median = median_magnitude * scale_.times / scale_.by;
  decimals_ = std::clamp(significant_digits - 1 - int(std::floor(std::log10(scaled_median))), 0, max_decimals);
  const bool are_whole =
      std::all_of(magnitudes.begin(), magnitudes.end(), [](double size) { return size == std::floor(size); });
  if (are_whole && scale_.times == 1 && scale_.by == 1) decimals_ = 0;
}

json FixedPoint::of(double value) const {
  constexpr double max_integer = 9e15;  // JavaScript represents integers exactly up to here
  const double number = value * scale_.times / scale_.by * std::pow(10, decimals_);
  return std::abs(number) <= max_integer ? json(std::llround(number)) : json(nullptr);
}

json FixedPoint::all(std::span<const double> values) const {
  json out = json::array();
  for (const double value : values) out.push_back(of(value));
  return out;
}

json FixedPoint::differences(std::span<const double> values) const {
  json out = json::array();
  std::int64_t last = 0;
  for (const double value : values) {
    const json number = of(value);
    if (number.is_null()) {
      out.push_back(nullptr);
      continue;
    }
    const auto current = number.get<std::int64_t>();
    out.push_back(current - last);
    last = current;
  }
  return out;
}

void FixedPoint::describe(json& target) const {
  target["unit"] = scale_.unit;
  target["decimals"] = decimals_;
}

double FixedPoint::step() const { return scale_.by / scale_.times / std::pow(10, decimals_); }

}  // namespace page
