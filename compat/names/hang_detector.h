// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/agents/hang_detector.h"

namespace workloads::agents {

using TurnWatch = HangDetector;

}  // namespace workloads::agents
