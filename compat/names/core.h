// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/agents/core.h"

namespace workloads::agents {

using Role = AgentSpec;
inline void complain(const std::string& text) { print_warning(text); }
inline std::string in_words(Duration time) { return format_duration(time); }
inline std::string reason_of(const std::exception_ptr& exception) { return exception_message(exception); }

}  // namespace workloads::agents
