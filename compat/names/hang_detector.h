// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/agents/turn_watch.h"

namespace workloads::agents {

using TurnWatch = HangDetector;

}  // namespace workloads::agents
