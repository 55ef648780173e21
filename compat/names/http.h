// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/llm/http.h"

namespace workloads::agents {

using HttpAnswer = HttpResponse;
inline bool is_this_machine(const std::string& url) { return is_loopback_url(url); }

}  // namespace workloads::agents
