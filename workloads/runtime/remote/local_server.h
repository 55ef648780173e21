// Runs a private NATS server for tests, benchmarks and experiments. It listens only on this machine, on a free port,
// and keeps its files in a temporary folder.
//
//   LocalServer server;
//   Remote remote(system, {.server = server.url()});
#pragma once

#include <sys/types.h>

#include <string>
#include <vector>

namespace workloads::agents {

class LocalServer {
 public:
  enum class Storage { files, none };  // Journals need `files`.
  // Throws RemoteError if nats-server doesn't start. The server is killed when the thread that started it ends for any
  // reason. If the whole program is killed, the folder is left behind.
  explicit LocalServer(Storage storage = Storage::files, std::vector<std::string> extra_arguments = {});
  // Stops the server, and removes its folder.
  ~LocalServer();
  LocalServer(const LocalServer&) = delete;

  // Returns whether nats-server is installed.
  static bool is_installed();
  const std::string& url() const { return url_; }

  // These simulate a machine that crashes, and comes back at the same address with its files intact.
  void kill();
  void start();
  // Takes effect at the next start().
  void set_arguments(std::vector<std::string> extra_arguments) { more_ = std::move(extra_arguments); }
  // These simulate a network partition and its end. In between, requests are neither answered nor refused.
  void freeze() const;
  void thaw() const;

 private:
  const Storage storage_;
  std::vector<std::string> more_;
  std::string folder_, url_;
  pid_t process_ = 0;
};

}  // namespace workloads::agents
