// Reports the failed runs of a benchmark. A comparison ignores their values, so it has to mention the failures.
#pragma once

#include <span>
#include <vector>

#include "harness/model/model.h"

namespace harness {

// Returns a finding for each benchmark and kind of failure: "failed: 10 of 10 runs ended with exit code 139".
std::vector<Finding> failed_runs(std::span<const Launch> launches);

}  // namespace harness
