// Works out what a change has to accept so that its gate passes.
#pragma once

#include <vector>

#include "harness/config/policy.h"
#include "harness/screens/next_steps.h"

namespace screens {

// Returns the limit for one slowdown, with a margin for noise. It's absolute if the figure was about zero.
harness::SlowdownLimit limit_for(const harness::Verdict& slowdown);

// Returns an entry for each of the comparison's slowdowns, and for each row that may become one. It only has what the
// change's files don't accept yet, apart from the files with the base `replaced_base`, whose entries it will replace.
std::vector<harness::AcceptedSlowdown> slowdowns_to_accept(const harness::ComparisonResult& compared,
                                                           const std::vector<harness::Verdict>& verdicts,
                                                           const std::string& replaced_base);

// Replaces the entries of each family by one with their largest limit, unless its pattern would accept anything else.
std::vector<harness::AcceptedSlowdown> with_one_entry_per_family(const std::vector<harness::AcceptedSlowdown>& entries,
                                                                 const std::vector<harness::Verdict>& verdicts);

// Returns the command that accepts all slowdowns, and for a pull request also the file's text.
std::vector<NextStep> acceptance_steps(const harness::ComparisonResult& compared,
                                       const std::vector<harness::Verdict>& verdicts, bool for_pull_request);

}  // namespace screens
