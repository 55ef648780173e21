// Rounds what people read, so that no number is more exact than its interval. JSON keeps all digits.
#pragma once

#include <string>

#include "harness/text/quantity.h"

namespace harness {

// Like quantity(), but the last digit is at least about a hundredth of `width`, the width of the value's interval.
Quantity quantity_within(double value, double width, const std::string& unit, bool utf8);

// Like change_quantity(), for a verdict's change or an end of its interval. If the interval spans 10 points or more,
// that's "+41 %" instead of "+40.8 %", and "14x slower" instead of "+1301.1 %".
Quantity rounded_change(double change, const Verdict& verdict);

}  // namespace harness
