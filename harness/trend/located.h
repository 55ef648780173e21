// Change points of a series as sessions and commits: where a bisection would start, and which of them happened at once.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "harness/model/history.h"
#include "harness/trend/changes.h"

namespace trend {

// What a change at index i of `points` is to the store. The direction is turned so that positive is worse. A change is
// placed where the benchmark began to run other code: `codes` has a hash for each point, "" where that is not known, or
// is empty. Where it ran the same all along, no commit is blamed: the range begins and ends with one.
std::vector<harness::ChangePoint> located(std::span<const Change> changes, const harness::StoredSeries& series,
                                          std::span<const harness::Point> points,
                                          std::span<const std::string> codes = {});

// Numbers changes of several series that may have happened at once: steps and drifts whose intervals share a place and
// that go in the same direction are one cohort; everything else stands alone. `places` are those of the sessions,
// oldest first; several sessions of one commit, as on several machines, share one.
void number_cohorts(std::span<harness::ChangePoint> changes, const std::map<std::int64_t, std::size_t>& places);

}  // namespace trend
