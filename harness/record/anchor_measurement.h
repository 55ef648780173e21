// Measures the ratios of a history: each commit in pairs beside an earlier one, its anchor. Many commits share an
// anchor, so their errors don't add up. runs/anchored_history.h joins the ratios to a line.
#pragma once

#include <string>
#include <vector>

#include "harness/record/backfill_range.h"

namespace harness {

// Gives each of the commits its ratios, if it has a run with the details `asked`. Then it compares each commit that
// differs from the previous point with that point, and returns those comparisons. It skips what's stored already, and
// starts nothing after `limit_s`, unless that's 0.
std::vector<ComparisonResult> measure_against_anchors(const std::vector<LineCommit>& commits,
                                                      const BackfillRequest& request, const std::string& asked,
                                                      double limit_s, Tools& tools);

}  // namespace harness
