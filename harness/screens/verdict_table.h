// Formats the table of `ab` and `gate`. Results that nobody has to look at are folded into one line each.
#pragma once

#include <string>
#include <vector>

#include "harness/model/comparison_result.h"

namespace screens {

// Returns whether a benchmark has several results, for example on several platforms. Screens then count "results"
// wherever they count rows, because the headline counts benchmarks.
bool has_several_results_per_benchmark(const std::vector<harness::Verdict>& verdicts);

// Returns the table and an empty line, or "" without verdicts. With `explains`, the rows have their whole notes.
std::string verdict_table(const harness::ComparisonResult& compared, const std::vector<harness::Verdict>& worst_first,
                          bool explains);

}  // namespace screens
