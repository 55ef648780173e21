// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/agents/blocking_pool.h"

namespace workloads::agents {

using Helpers = BlockingPool;

}  // namespace workloads::agents
