// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/llm/conversation.h"

namespace workloads::agents {

using ConversationPlan = ConversationOptions;

}  // namespace workloads::agents
