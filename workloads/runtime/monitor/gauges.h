// The gauges that a running system provides to a Monitor (monitor.h):
//
//   memory_share              the fraction of SystemOptions::memory that agents use
//   coordination_latency_ns   how long a message waited to be handled, or has waited so far; measured four times
//                             a second
//   agents                    the number of agents
//   failures                  the number of agents that have failed or hung since the system started
#pragma once

#include "workloads/runtime/agents/system.h"
#include "workloads/runtime/monitor/monitor.h"

namespace workloads::agents {

// Registers the gauges. The system must outlive the monitor's last sample. An agent may take the samples: spawn it with
// SpawnOptions::background, and let it sleep between samples.
void watch(System& system, swarm::Monitor& monitor);

}  // namespace workloads::agents
