// Compares a run's build with the build of an earlier run, in pairs. Two runs from different days can't show a small
// change, but the old build can be kept, and measured again beside the new one.
#pragma once

#include <string>

#include "harness/record/single_run.h"

namespace harness {

// Measures the benchmarks whose code differs from the build in `folder`, and stores that as a part of the run
// (runs/kept_build_changes.h). If that comparison was complete, the current build replaces the old one. Throws
// Error(usage) if the folder has other files.
void compare_with_kept_build(const std::string& folder, const Session& run, const MeasurementOptions& measuring,
                             Tools& tools);

// Throws the same error, so that a mistake shows before the run.
void check_kept_build_folder(const std::string& folder);

}  // namespace harness
