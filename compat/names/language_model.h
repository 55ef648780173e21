// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/llm/language_model.h"

namespace workloads::agents {

using Said = ChatMessage;
using ModelPlan = ModelOptions;
using ModelForm = ApiFormat;
using Saved = CacheStats;
using Refused = RejectedFields;

}  // namespace workloads::agents
