// Benchmarks don't time the start of their process, so a change that slows down initialisation gets no verdict.
#pragma once

#include <span>
#include <vector>

#include "harness/model/model.h"
#include "harness/pairing/launcher.h"

namespace harness {

// Returns N053 for each suite of these tasks that starts much more slowly in the new version. A suite is only started
// if it took longer to list its benchmarks.
std::vector<Finding> find_slow_starts(std::span<const Task> tasks);

}  // namespace harness
