// Formats the table of `ab` and `gate`. Results that nobody has to look at are folded into one line each.
#pragma once

#include <string>
#include <vector>

#include "harness/model/comparison_result.h"

namespace screens {

// Returns the table and an empty line, or "" without verdicts. With `explains`, the rows have their whole notes.
std::string verdict_table(const harness::ComparisonResult& compared, const std::vector<harness::Verdict>& worst_first,
                          bool explains);

}  // namespace screens
