// Checks that the pairs of a server mean what they seem to: that both versions did the same work, and that the load
// measured the server. It also adds the peak memory to the verdict's note.
#pragma once

#include <vector>

#include "harness/config/policy.h"
#include "harness/gate/verdict.h"
#include "harness/pairing/pairs.h"

namespace harness {

// Does nothing unless the task is a server's. The evidence becomes `incomparable` if the new version is faster but
// sends much more or much less data, or if the load seems to run for a fixed time.
std::vector<Finding> check_server(gate::Evidence& evidence, const PairedTask& measured, const Policy& policy);

}  // namespace harness
