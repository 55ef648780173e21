// Declares the optional sections of a report. Each function adds its keys if there's something to show.
#pragma once

#include "harness/report/report_data.h"

namespace page {

void add_targets(ReportData& report, json& page);          // the project's targets, score and declared charts
void add_peers(const ReportData& report, json& page);      // our code against a plain loop and other libraries
void add_platforms(const ReportData& report, json& page);  // native, Node and browsers side by side
void add_growth(const ReportData& report, json& page);     // scaling with the number of agents
void add_profiles(const ReportData& report, json& page);   // the time spent in each function

void add_processes(const ReportData& report, json& page);  // each process of the newest run
void add_earlier(const ReportData& report, json& page);    // table: changes since the previous run
void add_values(const ReportData& report, json& page);     // table: every value of the newest run
void add_slowdowns(const ReportData& report, json& page);  // table: every slowdown since the beginning
void add_machines(const ReportData& report, json& page);   // table: results by kind of machine
void add_memory(const ReportData& report, json& page);     // table: byte metrics and peak memory
void add_ideas(const ReportData& report, json& page);      // table: the ideas that an optimisation loop kept

// This one changes the headline, so it comes last.
void add_bisection(const ReportData& report, json& page);  // the result of a search, and the commits that it tried

void add_method(const ReportData& report, json& page);       // the measuring method, failures and findings
void add_environment(const ReportData& report, json& page);  // machine, builds, arguments

}  // namespace page
