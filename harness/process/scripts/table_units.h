// Many scripts print a table, and only name the unit in its header: "| parse | 12.4 |" under "| case | time (ms) |".
#pragma once

#include <string>
#include <vector>

namespace harness {

// Returns the unit that a column's title or a figure's name ends with, as in "time (ms)", "parse_ms" and "ops/sec".
// Returns "" unless that's a time, a size or a rate.
std::string unit_in_title(const std::string& title);

// Splits a line at bars, or else at tabs and several spaces, or else at commas.
std::vector<std::string> cells_of_row(const std::string& line, bool splits_at_commas = true);

// Rewrites the rows of such tables as "parse: 12.4 ms", with a line such as "parse/ours: 3.1 ms" for each further
// column that isn't a statistic of the first. Other lines stay as they are.
std::string with_units_of_columns(const std::string& output);

}  // namespace harness
