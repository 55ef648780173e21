// Reads a tool's results as one value for each benchmark: the total time divided by the number of operations.
// Unlike the medians and single samples that `import` keeps, this mean includes rare costs.
#pragma once

#include <string>
#include <vector>

#include "harness/formats/format.h"

namespace harness {

// All of these throw BadFormat.
std::vector<Record> read_divan_means(const Input& input);
// Only nanobench's JSON has a mean. If the input is its table, the value is still the median.
std::vector<Record> read_nanobench_means(const Input& input);
// Reads criterion's output folder, and names the benchmarks as its --list does. Keeps the individual samples unless
// `as_means` is set.
std::vector<Record> read_criterion_by_titles(const std::string& folder, bool as_means);

}  // namespace harness
