// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/agents/context.h"

namespace workloads::agents {

using Full = TooManyAgents;
using CrowdedOut = MailboxFull;
using Ending = ExitWait;
using Sent = SendResult;

}  // namespace workloads::agents
