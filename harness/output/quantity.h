// A value as people read it, its number and its unit apart: where two values of one unit stand side by side, the unit
// is said once.
#pragma once

#include <optional>
#include <string>

#include "harness/model.h"

namespace harness {

struct Quantity {
  std::string number, unit = {};  // "412.8" and " ns": the space before a unit belongs to it
  std::string text() const { return number + unit; }
  bool operator==(const Quantity&) const = default;
};

// Whether the terminal shows more than ASCII, by the locale.
bool utf8_locale();

// The unit that fits a value, with what the value is multiplied and divided by to be told in it. Values of one chart
// share the scale of their median. `utf8` says whether a microsecond may have its µ.
struct UnitScale {
  double times = 1, by = 1;
  std::string unit = {};
};
UnitScale scale_of(double value, const std::string& unit, bool utf8 = utf8_locale());

// Returns the unit to pass to quantity(). Shares are stored with the unit "1", but are shown as percentages.
inline constexpr const char* share_unit = "share";
inline std::string shown_unit(const Series& s) {
  return s.kind == MetricKind::share && s.unit == "1" ? share_unit : s.unit;
}

// 4.128e-7 s is 412.8 ns; 2097152 B is 2.000 MiB.
Quantity quantity(double value, const std::string& unit, bool utf8 = utf8_locale());

// A change, as in a Verdict, of what was `base` before: +10.0 %, or -3 of a count. What became a hundred times as much,
// or as little, says so: per cent would read "-100.0 %" for any of them. Changes from 0 and to 0 say so.
Quantity change_quantity(double change, const Series& series, double base);

// "82.19 → 89.40 µs"; `between` holds its spaces.
std::string joined(const Quantity& first, const std::string& between, const Quantity& second);

// How sure a change is. Nothing where nothing was measured; equal ends where it is exact; where there are too few
// values for either end, it is unknown.
struct ChangeRange {
  bool is_exact = false, is_known = true;
  Quantity least, most;
};
std::optional<ChangeRange> change_range(const Verdict& verdict);
// "+7.9 to +10.3 %", "exact", or nothing.
std::string range_text(const Verdict& verdict);

}  // namespace harness
