// Takes the plain runs out of the lines that backfill has measured (runs/plain_runs.h), and counts those that no line
// shows.
#pragma once

#include <cstdint>
#include <set>
#include <vector>

#include "harness/runs/branch_history.h"
#include "harness/runs/series_values.h"

namespace trend {

class PlainRunSplitter {
 public:
  explicit PlainRunSplitter(harness::History& history) : branch_(dynamic_cast<harness::BranchHistory*>(&history)) {}

  // Leaves only the runs of backfill in the history, if it has at least two.
  void split(harness::SeriesHistory& h);
  // Takes the histories that join_by_anchors() has returned, and adds those of the earlier runs.
  void finish(std::vector<harness::SeriesHistory>& histories, std::vector<harness::Finding>& findings);

 private:
  void note_left_out(const harness::SeriesHistory& h);

  const harness::BranchHistory* branch_;
  std::vector<harness::SeriesHistory> earlier_runs_;
  std::set<std::int64_t> left_out_;  // sessions
};

}  // namespace trend
