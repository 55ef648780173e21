// Many scripts print a table, and only name the unit in its header: "| parse | 12.4 |" under "| case | time (ms) |".
#pragma once

#include <string>

namespace harness {

// Returns the unit that a column's title or a figure's name ends with, as in "time (ms)", "parse_ms" and "ops/sec".
// Returns "" unless that's a time, a size or a rate.
std::string unit_in_title(const std::string& title);

// Rewrites the rows of such tables as "parse: 12.4 ms". Columns may be separated by bars, tabs, commas or several
// spaces. Other lines stay as they are.
std::string with_units_of_columns(const std::string& output);

}  // namespace harness
