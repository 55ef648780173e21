// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/llm/rate_limiter.h"

namespace workloads::agents {

using Turns = RateLimiter;

}  // namespace workloads::agents
