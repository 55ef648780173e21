// Sanity checks for server benchmarks: both versions have to do the same work, and the load generator mustn't be the
// bottleneck. Also adds the peak memory to the verdict's note.
#pragma once

#include <vector>

#include "harness/config/policy.h"
#include "harness/gate/verdict.h"
#include "harness/pairing/pairs.h"

namespace harness {

// Does nothing unless the task measures a server. The evidence becomes `incomparable` if the new version is faster but
// sends much more or much less data, or if the load seems to run for a fixed time.
std::vector<Finding> check_server(gate::Evidence& evidence, const PairedTask& measured, const Policy& policy);

}  // namespace harness
