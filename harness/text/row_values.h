// Chooses the two values that a row shows next to its change. The change comes from the differences within pairs, so it
// can be far from the ratio of the two medians. A row therefore shows the old median, and that with the change applied.
#pragma once

#include <optional>
#include <string>

#include "harness/model/model.h"
#include "harness/text/quantity.h"

namespace harness {

// Returns the old value with the change applied; `change` is as in a Verdict. Returns nothing if the change can't be
// applied, as with a ratio from or to 0.
std::optional<double> estimated_head(double base, double change, const Series& series);
// Falls back to the new version's median.
std::optional<double> estimated_head(const Verdict& verdict);

struct RowValues {
  Quantity base, head;
  double base_value = 0, head_value = 0;  // the numbers as they're shown, but in the unit of the series
};

// Formats both values. If the change is shown in per cent, dividing the two numbers gives exactly that percentage; the
// new value gets more digits if that takes them. `head` is only shown if the change can't be applied.
RowValues row_values(double base, double head, double change, const Series& series, bool utf8 = utf8_locale());

// A value that's missing is shown as `absent`.
RowValues row_values(const Verdict& verdict, const std::string& absent, bool utf8 = utf8_locale());

}  // namespace harness
