// Finds the branches that a history's page can switch to.
#pragma once

#include <string>
#include <vector>

#include "harness/report/report_data.h"

namespace page {

// Returns a few branches that have measured commits which the report's own branch lacks, the most recent first.
std::vector<std::string> other_branches(const ReportData& report);

}  // namespace page
