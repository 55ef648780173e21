// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/llm/answer_cache.h"

namespace workloads::agents {

using Answers = AnswerCache;

}  // namespace workloads::agents
