// Converts a target to the unit of a suite's own number, such as a loss or tokens/s.
#pragma once

#include <string>

#include "harness/targets/budget.h"

namespace budget {

// A number that's stored in `unit` as the suite printed it, such as "MB", can be checked against "< 2 GB" or a plain
// "< 900". Returns the target unchanged if its unit can't be converted to `unit`.
Target in_unit(Target target, const std::string& unit);

}  // namespace budget
