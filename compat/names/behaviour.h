// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/agents/behaviour.h"

namespace workloads::agents {

using Care = SpawnOptions;
using Starts = AgentSpawner;
template <class Function, class... Arguments>
concept Runs = AgentFunction<Function, Arguments...>;

}  // namespace workloads::agents
