// Lets commits that run the same code share its launches, so that a history costs only as much as its changes.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/record/timed_task.h"

namespace harness {

// Spreads the launches of a benchmark over the commits that have the same code. Together, these commits get as many
// launches as a single commit would, but each gets at least one. `tasks` are in commit order. The tasks of
// `exempt_session` share nothing. Returns the number of distinct versions of the code.
std::size_t share_launches(std::vector<TimedTask>& tasks, std::int64_t exempt_session);

// Makes every task run at least once within `rounds`, because `trend` can't use a commit without a value.
void fit_turns(std::vector<TimedTask>& tasks, std::int64_t rounds);

}  // namespace harness
