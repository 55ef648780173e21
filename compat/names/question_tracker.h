// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/remote/questions.h"

namespace workloads::agents {

using Questions = QuestionTracker;
using Member = RemoteAgent;
using Process = ProcessId;

}  // namespace workloads::agents
