// Parses the list of URLs in RemoteOptions::server, and formats it for messages.
#pragma once

#include <string>
#include <vector>

namespace workloads::agents {

// Splits the list at its commas.
std::vector<std::string> split_servers(const std::string& list);
// Returns whether any URL has tls://. The NATS library treats tls:// like nats://, and would send the password
// unprotected.
bool wants_tls(const std::string& list);
// Returns the list without user names, passwords and queries, for use in messages.
std::string without_credentials(const std::string& list);

}  // namespace workloads::agents
