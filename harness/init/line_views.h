// A line often shows one measurement in several ways, as in "5000 ops in 0.7 s, 142 ns/op". These functions take the
// candidates of one line, and leave one figure for each measurement.
#pragma once

#include <optional>
#include <span>
#include <string>

#include "harness/init/figure_choice.h"

namespace setup {

// Returns `less` if the number grew with the fast clock, `more` if it shrank, and nothing if it didn't follow it.
std::optional<harness::Better> direction_by_clock(const AlignedToken& values, const std::string& unit);

// Turns a count next to a duration into a rate, because a script may hold either one fixed.
void divide_counts_by_durations(const AlignedRuns& runs, std::span<FigureCandidate> line);

// Leaves out all but the best form of each measurement, and makes one figure of a list of samples.
void merge_views(const AlignedRuns& runs, std::span<FigureCandidate> line);

}  // namespace setup
