// Tells the reviewer what a change accepts. It runs after the verdicts, because an entry may match none of them.
#pragma once

#include <span>
#include <vector>

#include "harness/config/policy.h"

namespace harness {

// Adds a finding for each entry of the change's files, except for those whose benchmarks a filter may have left out.
void note_acceptances(const Policy& policy, std::span<const Verdict> verdicts, bool is_filtered,
                      std::vector<Finding>& findings);

}  // namespace harness
