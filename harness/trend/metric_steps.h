// Brings the steps that pairs have confirmed into the history of a figure without ratios to an anchor.
#pragma once

#include <span>
#include <vector>

#include "harness/runs/series_values.h"
#include "harness/store/anchor_history.h"
#include "harness/trend/changes.h"

namespace trend {

// Confirmed steps replace those that `changes` has at the same place. Returns how many there are.
std::size_t add_confirmed_metric_steps(const harness::SeriesHistory& history,
                                       std::span<const harness::HistoryComparison> comparisons,
                                       std::vector<Change>& changes);

}  // namespace trend
