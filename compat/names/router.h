// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/prompts/router.h"

namespace workloads::prompts {

using Routed = RouteResult;

}  // namespace workloads::prompts
