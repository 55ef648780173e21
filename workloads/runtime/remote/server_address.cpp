#include "workloads/runtime/remote/server_address.h"

#include <algorithm>

namespace workloads::agents {
namespace {

// Returns the length of a scheme such as nats:// at the start of the URL, or 0.
std::size_t scheme_size(const std::string& url) {
  const std::size_t end = url.find("://");
  const bool is_scheme = end != std::string::npos && url.find_first_of(":@") == end;
  return is_scheme ? end + 3 : 0;
}

}  // namespace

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

// The NATS library doesn't export its parser, which takes everything before the last @ for credentials.
std::string without_credentials(const std::string& list) {
  // A comma may be part of a password, so only one that a scheme follows certainly begins another URL.
  std::vector<std::string> urls;
  for (const std::string& piece : split_servers(list)) {
    if (urls.empty() || scheme_size(piece) > 0) {
      urls.push_back(piece);
    } else {
      urls.back() += "," + piece;
    }
  }
  std::string text;
  for (const std::string& url : urls) {
    const std::size_t scheme = scheme_size(url), at = url.rfind('@');
    const std::string rest = url.substr(at == std::string::npos ? scheme : at + 1);
    text += (text.empty() ? "" : ",") + url.substr(0, scheme) + rest.substr(0, rest.find_first_of("?#"));
  }
  return text;
}

}  // namespace workloads::agents
