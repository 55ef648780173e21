// Adds a comparison of two versions to the report: its verdicts, the pairs behind them, and suggested commands.
#pragma once

#include "harness/report/report_data.h"
#include "harness/runs/compare_runs.h"

namespace page {

// Adds the verdicts of this session, worst first.
void add_comparison(const ReportData& report, json& page);

// Adds the same section as add_comparison(), without pairs, for two runs that weren't measured side by side. Returns
// the verdicts, which the headline needs.
std::vector<harness::Verdict> add_runs(const harness::ComparedRuns& compared, const ReportData& report, json& page);

}  // namespace page
