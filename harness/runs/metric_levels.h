// Gives each point of a declared metric one estimate, from the same pairs that give a time its ratios. Unlike a time,
// such a figure may be zero or negative, so each kind of machine keeps its own line, which begins at a measured value.
#pragma once

#include <span>
#include <string>

#include "harness/runs/series_values.h"
#include "harness/store/anchor_history.h"

namespace harness {

// `codes` has the hash of each point's code, or "". A point keeps its measured value if it has no pairs, or if they
// lead to a value that no run was near.
void level_metric(SeriesHistory& history, std::span<const std::string> codes,
                  std::span<const HistoryComparison> comparisons);

}  // namespace harness
