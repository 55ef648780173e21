// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/remote/question_tracker.h"

namespace workloads::agents {

using Questions = QuestionTracker;
using Member = RemoteAgent;
using Process = ProcessId;

}  // namespace workloads::agents
