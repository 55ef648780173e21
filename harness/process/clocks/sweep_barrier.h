// Keeps the versions of a sweep in step if their tool has no hook of ours. Otherwise, they'd drift apart, and no longer
// meet the same noise.
#pragma once

#include <string>

#include "harness/process/suite.h"

namespace harness {

bool can_use_sweep_barrier(SuiteKind kind, const Listing& listing);
// Each version of the pair has a folder of its own.
void add_sweep_barrier(SuiteKind kind, Command& command, const std::string& folder, const std::string& other_folder);

}  // namespace harness
