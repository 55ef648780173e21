// Looks up stored regressions, and updates them from a session's verdicts or a bisection.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/git/commits.h"
#include "harness/store/store.h"

namespace harness {

// Throws Error(usage) if there is no such regression.
Regression regression_of(Store& store, std::int64_t id);

// Records `culprit` in each unfixed regression of the series whose commit range contains that commit. Returns the IDs
// of those regressions.
std::vector<std::int64_t> record_cause(Store& store, const Series& series, const LineCommit& culprit,
                                       std::int64_t session, const std::string& project);

void update_regressions(Store& store, const Session& session, std::span<const Verdict> verdicts);

// Returns what a rate was before the regression, to show the change in per cent. It's 0 for other series, or if it's
// unknown.
double level_before(Store& store, History& history, const Regression& regression, const Series& series);

}  // namespace harness
