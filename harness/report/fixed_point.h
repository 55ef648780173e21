// Encodes the values of a chart as integers in a common unit: 5.43 µs is 5430 with three decimals. That's as precise as
// the tables, and keeps a page with a million values small.
#pragma once

#include <nlohmann/json.hpp>
#include <span>
#include <string>

#include "harness/text/quantity.h"

namespace page {

class FixedPoint {
 public:
  // Chooses the unit and the number of decimals from the median of these values.
  FixedPoint(std::span<const double> values, const std::string& unit);

  nlohmann::json of(double value) const;  // null if the value is out of range or isn't finite
  nlohmann::json all(std::span<const double> values) const;
  // Delta-encodes the values: the first one, then each value's difference from the previous non-null value.
  nlohmann::json differences(std::span<const double> values) const;
  void describe(nlohmann::json& target) const;  // adds "unit" and "decimals"
  // Returns the size of one integer step, in base units.
  double step() const;

 private:
  harness::UnitScale scale_;
  int decimals_ = 0;
};

}  // namespace page
