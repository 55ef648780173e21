// Chooses and formats the causes and findings that stand between the table of `ab` or `gate` and its answer.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "harness/model/comparison_result.h"

namespace screens {

struct VerdictNotes {
  std::string text;
  std::vector<std::string> left_out;  // the codes of the notes that didn't fit
};

// Formats `findings` in at most `max_lines` lines that aren't empty. A warning that's urgent, or that withholds the
// verdict, is shown even if it doesn't fit. Without `explains`, findings that nobody acts on are dropped first.
VerdictNotes verdict_notes(const harness::ComparisonResult& compared, std::vector<harness::Finding> findings,
                           std::size_t max_lines, bool explains);

// Counts the lines that aren't empty.
std::size_t count_lines(const std::string& text);

}  // namespace screens
