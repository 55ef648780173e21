// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/scheduler/topology.h"

namespace workloads::swarm {

using TreePlace = TreePosition;

}  // namespace workloads::swarm
