// Earlier names for the declarations of the header below.
#pragma once

#include "harness/report/live/page.h"

namespace live {

inline nlohmann::json agents_of(const std::string& path) { return read_agent_status(path); }
inline nlohmann::json others_beside(const std::string& path) { return read_sibling_statuses(path); }

}  // namespace live
