// Finds the changes in a history of ratios. Its points are precise, and pairs have confirmed its larger steps, so both
// steps and drifts show much sooner than among absolute times.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "harness/runs/anchored_history.h"
#include "harness/text/cause_finding.h"
#include "harness/trend/changes.h"
#include "harness/trend/current_changes.h"

namespace trend {

// Returns the relative noise of a point, or nothing if most of the recent points are absolute times.
std::optional<double> anchored_noise(const harness::AnchoredLine& line);

// Returns the confirmed steps, and whatever else find_changes() or a straight line finds once they're taken out.
// A point that repeats an earlier one doesn't count as evidence, and a step has to exceed the points' intervals.
std::vector<Change> find_anchored_changes(std::span<const double> values, const harness::AnchoredLine& line);

// Returns the cause that was found when the change was confirmed.
std::optional<harness::Cause> cause_of(const CurrentChange& change);

}  // namespace trend
