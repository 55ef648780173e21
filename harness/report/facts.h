// Collects the contents of a report, its "facts", as one JSON object (README.md explains them). Every number and
// sentence comes from the functions that the terminal output uses; the page's script only draws them.
#pragma once

#include "harness/report/report_data.h"

namespace page {

json facts(harness::Store& store, const ReportOptions& options);

// Reports on two commits that were measured or compared. Returns nothing if the names don't match such commits.
std::optional<json> facts_of_two(harness::Store& store, const std::string& before, const std::string& after,
                                 const ReportOptions& options);

// Reports on a session that is still running. `interim` holds its current verdicts, and `confirmations` holds the
// verdicts of the benchmarks that are being measured again.
json facts_so_far(harness::Store& store, const harness::Session& session, const std::vector<harness::Verdict>& interim,
                  const std::vector<harness::Verdict>& confirmations);

// Returns an empty page with an explanation.
json no_facts(const std::string& headline, const std::string& why);

}  // namespace page
