// Finds the edited functions that no benchmark runs. A passing gate proves nothing about their speed.
#pragma once

#include <span>
#include <vector>

#include "harness/impact/impact_analysis.h"
#include "harness/versions/git/edited_functions.h"

namespace harness {

// Returns N052, or nothing if there are no such functions, or if the code of a `measured` benchmark is unknown.
std::vector<Finding> find_uncovered_functions(const EditedFunctions& edited, const ImpactAnalysis& analysis,
                                              std::span<const Task> measured);

}  // namespace harness
