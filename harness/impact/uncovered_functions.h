// Finds the edited functions that no benchmark runs or times. A passing gate proves nothing about their speed.
#pragma once

#include <span>
#include <vector>

#include "harness/git/edited_functions.h"
#include "harness/impact/impact_analysis.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Returns N052, or nothing if there are no such functions, or if the code of a `measured` benchmark is unknown.
// `has_ungated` means that other benchmarks exist, which may run them.
std::vector<Finding> find_uncovered_functions(const EditedFunctions& edited, const ImpactAnalysis& analysis,
                                              std::span<const Task> measured, bool has_ungated = false);

// Returns N054 for the edited functions that only run before the timing, as in a setup or behind a cache. It runs the
// `measured` benchmarks again until each function was seen during a timing, and gives up after about `limit_s`.
std::vector<Finding> find_untimed_functions(const VersionPair& sides, const ImpactAnalysis& analysis,
                                            std::span<const Task> measured, Launcher& launcher, double limit_s);

}  // namespace harness
