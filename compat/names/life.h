// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/agents/life.h"

namespace workloads::agents {

using Seat = AgentSlot;
using Unread = UnreadQueue;
inline constexpr std::uint64_t any_dismissal = no_ticket;

}  // namespace workloads::agents
