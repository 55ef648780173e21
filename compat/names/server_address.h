// Earlier names for the declarations of the header below.
#pragma once

#include "workloads/runtime/remote/server_address.h"

namespace workloads::agents {

inline std::vector<std::string> servers_in(const std::string& list) { return split_servers(list); }
inline std::string shown(const std::string& list) { return without_credentials(list); }

}  // namespace workloads::agents
