// Formats values for people. The number and the unit are kept separate, so that two adjacent values can share a unit.
#pragma once

#include <optional>
#include <string>

#include "harness/model/model.h"

namespace harness {

struct Quantity {
  std::string number, unit = {};  // "412.8" and " ns": the unit includes the space before it
  std::string text() const { return number + unit; }
  bool operator==(const Quantity&) const = default;
};

// Returns whether the locale allows the terminal to show more than ASCII.
bool utf8_locale();

// The display unit that suits a value: `value * times / by` is the number in that unit. All values of a chart use the
// scale of their median. `utf8` allows "µs" instead of "us".
struct UnitScale {
  double times = 1, by = 1;
  std::string unit = {};
};
UnitScale scale_of(double value, const std::string& unit, bool utf8 = utf8_locale());

// Returns the unit to pass to quantity(). Fractions are stored with the unit "1", but are shown as percentages.
inline constexpr const char* share_unit = "share";
inline std::string shown_unit(const Series& s) {
  return s.kind == MetricKind::share && s.unit == "1" ? share_unit : s.unit;
}

// Formats 4.128e-7 s as 412.8 ns, and 2097152 B as 2.000 MiB.
Quantity quantity(double value, const std::string& unit, bool utf8 = utf8_locale());

// Formats a Verdict's change from the old value `base`: +10.0 %, or -3 for a count. A factor of 100 or more is shown as
// a factor, because every such decrease would read "-100.0 %". Changes from and to zero read "from 0" and "to 0".
Quantity change_quantity(double change, const Series& series, double base, int percent_decimals = 1);

// Returns a text such as "82.19 → 89.40 µs". `between` includes its spaces.
std::string joined(const Quantity& first, const std::string& between, const Quantity& second);

// The confidence interval of a change. Its ends are equal if the change is exact, and the interval is unknown if there
// are too few values to compute either end. change_range() returns nothing if nothing was measured.
struct ChangeRange {
  bool is_exact = false, is_known = true;
  Quantity least, most;
};
std::optional<ChangeRange> change_range(const Verdict& verdict);
// Returns "+7.9 to +10.3 %", "exact", "unknown" or "".
std::string range_text(const Verdict& verdict);
// Returns "87.5 % confidence" if the interval has so few pairs that its level is lower than usual; else "".
std::string lower_confidence_text(const Verdict& v);

}  // namespace harness
