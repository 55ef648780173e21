// Adds the slowdowns that the judged commits accept in their messages (git/trailers.h) to a gate's policy.
#pragma once

#include <string>
#include <vector>

#include "harness/config/policy.h"

namespace harness {

// Returns a finding for each trailer, which also says if it doesn't count. Both commits are hashes.
std::vector<Finding> add_trailers(Policy& policy, const std::string& base, const std::string& head);

// Does the same for a comparison with the release, in which each change counts with its last trailer for a benchmark.
void add_trailers_since_release(Policy& policy, const std::string& release, const std::string& base,
                                const std::string& head);

}  // namespace harness
