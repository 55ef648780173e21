// Marks the steps of a history that files in baselines/accepted/ cover, even if those files were deleted since.
#pragma once

#include <string>

#include "harness/git/branch_line.h"
#include "harness/trend/scan.h"

namespace trend {

// A file covers the steps between its base and its arrival on `line`. Other changes may have been merged in that time,
// so its limit is used up, beginning with the newest step.
void accept_by_files(ScanResult& scan, const std::string& project, const harness::BranchLine& line);

}  // namespace trend
