// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/llm/tool.h"

namespace workloads::agents {

using ToolPlan = ToolOptions;

}  // namespace workloads::agents
