// Judges pairs that another tool measured, following the rule in sampling.h as closely as possible. All rounds are
// judged at once. An apparent change is confirmed with the rounds that follow the point at which a live session would
// have detected it, if there are enough of them.
#pragma once

#include <string>
#include <vector>

#include "harness/config/filter.h"
#include "harness/gate/contrast.h"
#include "harness/model/comparison_result.h"

namespace harness {

// Judges every primary series whose rounds pair base and head. `label` names the data. Problems with the samples become
// findings. Throws Error(usage) if no benchmark matches.
ComparisonResult judge_recorded(const std::vector<Launch>& launches, const std::string& label, const Filter& filter,
                                gate::Tolerance tolerance);

}  // namespace harness
