#include "workloads/runtime/remote/server_address.h"

#include <algorithm>

namespace workloads::agents {

std::vector<std::string> split_servers(const std::string& list) {
  std::vector<std::string> servers;
  for (std::size_t begin = 0; begin <= list.size();) {
    const std::size_t end = std::min(list.find(',', begin), list.size());
    servers.push_back(list.substr(begin, end - begin));
    begin = end + 1;
  }
  return servers;
}

bool wants_tls(const std::string& list) {
  const std::vector<std::string> servers = split_servers(list);
  return std::any_of(servers.begin(), servers.end(), [](std::string server) {
    server.erase(0, server.find_first_not_of(" \t"));
    std::transform(server.begin(), server.end(), server.begin(), [](unsigned char c) { return char(std::tolower(c)); });
    return server.rfind("tls://", 0) == 0;
  });
}

std::string without_credentials(const std::string& list) {
  std::string text;
  for (std::string server : split_servers(list)) {
    const std::size_t scheme = server.find("://"), from = scheme == std::string::npos ? 0 : scheme + 3;
    if (const std::size_t at = server.rfind('@'); at != std::string::npos && at >= from)
      server.erase(from, at + 1 - from);
    text += (text.empty() ? "" : ",") + server;
  }
  return text;
}

}  // namespace workloads::agents
