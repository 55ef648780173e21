// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/llm/answers.h"

namespace workloads::agents {

using Answers = AnswerCache;

}  // namespace workloads::agents
