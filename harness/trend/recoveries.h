// Decides which slowdowns the later speed-ups of a series have made up for. A later slowdown never brings one back.
#pragma once

#include <span>
#include <vector>

#include "harness/model/history.h"

namespace trend {

struct Recovery {
  double remaining = 0;                        // This much of the slowdown is left. Positive is worse.
  const harness::ChangePoint* last = nullptr;  // the last speed-up that reduced it, if any
};

// Returns one entry for each of the changes, which are in history order. A step whose `end_session` is
// that of a speed-up was reverted there. Otherwise, a speed-up of about the size of an earlier slowdown undoes that
// one, and any other counts for the newest slowdowns first.
std::vector<Recovery> recoveries_of(std::span<const harness::ChangePoint> changes);

}  // namespace trend
