// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/agents/life.h"

namespace workloads::agents {

using Seat = AgentSlot;
using Unread = UnreadQueue;

}  // namespace workloads::agents
