// Marks the regressions that the project has accepted in git: by a file in baselines/accepted/, even if that was
// deleted since, or by a line in a commit's message.
#pragma once

#include <string>

#include "harness/trend/scan.h"

namespace trend {

// A file covers the steps between its base and its arrival on the branch. Other changes may have been merged in that
// time, so its limit is used up, beginning with the newest step. What only another branch accepts is open again.
void apply_acceptances(ScanResult& scan, harness::BranchHistory& history, const std::string& project);

}  // namespace trend
