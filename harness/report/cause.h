// Shows the cause of a slowdown: its line with the lines around it, its commit, its allocations, and a flame graph.
#pragma once

#include <span>
#include <vector>

#include "harness/report/report_data.h"
#include "harness/text/cause_finding.h"

namespace page {

// Returns null if the findings say nothing about the verdict's cause.
json cause_json(const harness::Verdict& verdict, std::span<const harness::Finding> findings, const ReportData& report);

// Returns the flame graph of an operation that takes `base_s` in the old version and `head_s` in the new one.
json flame_graph(const std::vector<harness::StackTimes>& stacks, double base_s, double head_s);  // in profiles.cpp

}  // namespace page
