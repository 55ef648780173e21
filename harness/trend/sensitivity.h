// Checks whether a history is too noisy to conclude that nothing became slower.
#pragma once

#include <optional>
#include <span>

#include "harness/trend/changes.h"

namespace trend {

// Returns whether find_changes() would miss a change that makes the newest runs a third slower or faster than the
// earlier ones. `changes` must be the result of find_changes() for these `values` and this `noise`.
bool could_miss_large_change(std::span<const double> values, std::optional<double> noise,
                             std::span<const Change> changes);

// If the last few runs are much worse than the steady ones before, and no step says so yet, this returns by which
// fraction their values differ.
std::optional<double> far_off_end(std::span<const double> values, bool more_is_better, std::span<const Change> changes);

}  // namespace trend
