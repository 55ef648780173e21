// Sanity checks for server benchmarks: both versions have to do the same work, and the load generator mustn't be the
// bottleneck. Also adds the peak memory to the verdict's note.
#pragma once

#include <span>
#include <vector>

#include "harness/compare/times/paired_state.h"
#include "harness/config/policy.h"
#include "harness/gate/verdict.h"
#include "harness/pairing/pairs.h"

namespace harness {

// Returns a task "NAME (first run)/cpu" or ".../wall" for each server that seems to keep its answers in memory.
std::vector<Task> first_loads_to_measure(std::span<const TimeState> states);

// Does nothing unless the task measures a server. The evidence becomes `incomparable` if the new version is faster but
// sends much more or much less data, or if the load seems to run for a fixed time.
std::vector<Finding> check_server(gate::Evidence& evidence, const PairedTask& measured, const Policy& policy);

}  // namespace harness
