// Size limits that no real result file exceeds. Larger input is rejected before it takes much memory or time.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "harness/model/model.h"
#include "harness/support/input_limits.h"

namespace harness {

inline constexpr std::size_t most_columns = 1000;  // for CSV; our own has 14

// Throws BadFormat for JSON that is nested too deeply. Text that isn't JSON passes this check.
void check_nesting(std::string_view text);
// Throws BadFormat if the name of a benchmark or metric is too long.
void check_names(const std::vector<Record>& records);

}  // namespace harness
