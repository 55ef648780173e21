// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/agents/helpers.h"

namespace workloads::agents {

using Helpers = BlockingPool;

}  // namespace workloads::agents
