// Adds the history to a report: a chart per benchmark, and a block per commit that made some slower or faster.
#pragma once

#include "harness/report/time_axis.h"

namespace page {

void add_history(const ReportData& report, json& page);

}  // namespace page
