// Writes a target and its result as a reader would say them. Figures have the unit in which the limit is written, so
// that nobody has to compare MiB with MB.
#pragma once

#include <string>

#include "harness/targets/budget.h"

namespace page {

// Returns a text such as "under 50 ms", "at least 6×", "70 to 85 %" or "none".
std::string limit_text(const budget::Target& target);

// Returns a figure such as "31.5 MB". It has three digits, or more if it would otherwise look like the limit.
// `stored_unit` is the unit of `value`.
std::string in_unit_of_limit(double value, const std::string& stored_unit, const budget::Target& target);

// Returns whether quantity() would write this value in another unit than the limit's.
bool has_other_unit(double value, const std::string& stored_unit, const budget::Target& target);

// Returns what follows the result's status, such as "2.8 to 12 ms" or "1.3× at worst; 17 of 34 cases met". It's empty
// if nothing was measured.
std::string result_summary(const budget::Target& target, const harness::BudgetResult& result);

}  // namespace page
