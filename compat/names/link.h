// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/remote/link.h"

namespace workloads::agents {

using Response = ServerResponse;

}  // namespace workloads::agents
