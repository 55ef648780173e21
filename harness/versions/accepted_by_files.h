// Adds the slowdowns that a change accepts in its own files (config/accepted_file.h) to a gate's policy.
#pragma once

#include <vector>

#include "harness/config/policy.h"
#include "harness/git/repository.h"

namespace harness {

// A file counts if `head` has it, and `base` has neither its path nor its id. Returns a finding for each new file that
// doesn't count.
std::vector<Finding> add_accepted_files(Policy& policy, Repository& repository, const Checkout& base,
                                        const Checkout& head);

}  // namespace harness
