// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/agents/system.h"

namespace workloads::agents {

using Plan = SystemOptions;
using Ended = AgentExit;
using End = ExitReason;

}  // namespace workloads::agents
