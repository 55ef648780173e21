// Lets commits that run the same code share its launches, so that a history costs only as much as its changes.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/record/timed_task.h"

namespace harness {

// Spreads the launches of a benchmark over the commits that have the same code. Together, they're launched as often as
// one would be alone, but each at least once. `tasks` are in commit order. Those of `exempt_session` share nothing.
// Returns the number of distinct versions of the code.
std::size_t share_launches(std::vector<TimedTask>& tasks, std::int64_t exempt_session);

// Makes every task run at least once within `rounds`, because `trend` can't use a commit without a value.
void fit_turns(std::vector<TimedTask>& tasks, std::int64_t rounds);

}  // namespace harness
