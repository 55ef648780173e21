// Finds benchmarks whose names differ only in characters that nobody can see, such as a no-break space.
#pragma once

#include <vector>

#include "harness/model/model.h"

namespace harness {

// Adds a warning to the last record for each name that looks like an earlier one.
void warn_about_lookalike_names(std::vector<Record>& records);

}  // namespace harness
