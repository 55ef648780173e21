// Finds the edited functions that no benchmark runs. A pass says nothing about their speed.
#pragma once

#include <span>
#include <vector>

#include "harness/refs/edited_functions.h"
#include "harness/unchanged/untouched.h"

namespace harness {

// Returns N052, or nothing if there are none, or if it's unknown what one of the `measured` benchmarks runs.
std::vector<Finding> unrun_functions(const EditedFunctions& edited, const Untouched& untouched,
                                     std::span<const Task> measured);

}  // namespace harness
