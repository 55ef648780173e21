// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/agents/coroutine.h"

namespace workloads::agents {

using HeapOfNext = AgentHeapScope;

}  // namespace workloads::agents
