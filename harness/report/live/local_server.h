// Serves a few small texts to browsers on this machine, through libevent. It listens only on 127.0.0.1, and rejects
// requests that name another host, which defeats DNS rebinding.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

namespace live {

// The response for a path. An empty `type` means that the path doesn't exist.
struct Resource {
  std::string type, body;
  int status = 200;
};

class LocalServer {
 public:
  // Port 0 picks any free port. Throws Error(usage) if the port isn't available.
  explicit LocalServer(std::uint16_t port);
  ~LocalServer();
  LocalServer(const LocalServer&) = delete;

  std::uint16_t port() const { return port_; }
  // Serves requests until a signal arrives, and then throws (process/starting/interrupt.h). Pages can't load from other
  // origins.
  void serve(const std::function<Resource(const std::string& path)>& find);

 private:
  struct Library;
  const std::unique_ptr<Library> library_;
  std::uint16_t port_ = 0;
};

}  // namespace live
