// Derives a branch's regressions from the changes of its histories, its gates' findings, and people's decisions. The
// stored entries only add their numbers and owners, so the order of earlier commands doesn't change the list.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "harness/trend/scan.h"

namespace trend {

// A scan finds these out for each of its histories.
struct HistoryFacts {
  std::vector<harness::ChangePoint> changes;  // none if the better direction is unknown
  std::vector<double> levels;                 // the values, on the scale of the changes
  double limit = 0;                           // the smallest change that opens a regression
  bool is_short = false, has_confirmed_step = false;
  std::optional<std::int64_t> removal = {};  // the run that shows that the benchmark is gone
};

// Fills the regressions and the turns of `scan`. `facts` has an entry for each of its histories, and `stored` comes
// from `history`.
void list_regressions(ScanResult& scan, std::span<const HistoryFacts> facts, std::vector<harness::Regression> stored,
                      harness::History& history);

}  // namespace trend
