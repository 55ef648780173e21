// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/remote/remote.h"

namespace workloads::agents {

using RemotePlan = RemoteOptions;

}  // namespace workloads::agents
