// Shows the cause of a slowdown: its line with the lines around it, its commit, its allocations, and a flame graph.
#pragma once

#include "harness/report/report_data.h"
#include "harness/text/cause_finding.h"
#include "harness/text/row_values.h"

namespace page {

// Returns null if the findings say nothing about the verdict's cause. `times` are the two that the page shows for it.
json cause_json(const harness::Verdict& verdict, const harness::RowValues& times, const ReportData& report);

// Has no allocations, and no flame graph.
json cause_json(const harness::Cause& cause, const ReportData& report);

}  // namespace page
