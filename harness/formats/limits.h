// Size limits that no real result file exceeds. Larger input is rejected before it takes much memory or time.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "harness/model/model.h"

namespace harness {

inline constexpr std::size_t most_file_mib = 256;   // 2 million launches as JSON; also applies after unpacking
inline constexpr std::size_t most_columns = 1000;   // for CSV; our own has 14
inline constexpr int deepest_nesting = 256;         // as in bench.toml
inline constexpr std::size_t longest_name = 10000;  // in bytes; the same as for a suite's benchmarks

// Throws BadFormat for JSON that is nested too deeply. Text that isn't JSON passes this check.
void check_nesting(std::string_view text);
// Throws BadFormat if the name of a benchmark or metric is too long.
void check_names(const std::vector<Record>& records);

}  // namespace harness
