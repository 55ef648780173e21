#include "workloads/runtime/remote/local_server.h"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>
#include <thread>

#include "workloads/runtime/latency.h"
#include "workloads/runtime/remote/child_process.h"
#include "workloads/runtime/remote/remote.h"

namespace workloads::agents {
namespace {

constexpr std::uint64_t start_timeout_ns = 10'000'000'000;

// Returns the server's path, or "". Distributions put it into the sbin beside a bin, which ordinary users don't have on
// PATH.
std::string find_server() {
  const char* const path = std::getenv("PATH");
  std::istringstream folders(path == nullptr ? "" : path);
  for (std::string folder; std::getline(folders, folder, ':');) {
    for (const std::string& program : {folder + "/nats-server", folder + "/../sbin/nats-server"}) {
      if (access(program.c_str(), X_OK) == 0) return program;
    }
  }
  return "";
}

}  // namespace

bool LocalServer::is_installed() { return !find_server().empty(); }

LocalServer::LocalServer(Storage storage, std::vector<std::string> extra_arguments)
    : storage_(storage), more_(std::move(extra_arguments)) {
  if (!is_installed()) throw RemoteError("nats-server isn't on PATH; install it");
  std::string folder = std::filesystem::temp_directory_path() / "nats-XXXXXX";
  if (mkdtemp(folder.data()) == nullptr) throw RemoteError("no folder can be made at " + folder);
  folder_ = folder;
  start();
}

LocalServer::~LocalServer() {
  kill();
  std::error_code ignored;
  std::filesystem::remove_all(folder_, ignored);
}

void LocalServer::start() {
  if (process_ != 0) return;
  const std::string port = url_.empty() ? "-1" : url_.substr(url_.rfind(':') + 1);
  const std::string log = folder_ + "/log";
  std::vector<std::string> arguments{"-a", "127.0.0.1", "-p", port, "-l", log, "--ports_file_dir", folder_};
  if (storage_ == Storage::files) arguments.insert(arguments.end(), {"-js", "-sd", folder_});
  arguments.insert(arguments.end(), more_.begin(), more_.end());
  process_ = start_child(find_server(), arguments);
  if (process_ < 0) process_ = 0;
  // The server writes its address to this file once it's listening.
  const std::string ports = folder_ + "/nats-server_" + std::to_string(process_) + ".ports";
  for (const std::uint64_t end_ns = now_ns() + start_timeout_ns; now_ns() < end_ns;) {
    std::ifstream file(ports);
    const nlohmann::json addresses = nlohmann::json::parse(file, nullptr, false);
    if (addresses.is_object() && addresses.contains("nats") && !addresses["nats"].empty()) {
      url_ = addresses["nats"][0];
      return;
    }
    if (process_ == 0 || waitpid(process_, nullptr, WNOHANG) != 0) {
      process_ = 0;
      break;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds{2});
  }
  kill();
  throw RemoteError("nats-server does not start; " + log + " says why");
}

void LocalServer::kill() {
  if (process_ == 0) return;
  kill_child(process_);
  process_ = 0;
}

// After kill() there's no process, and a signal to process 0 would reach our own group.
void LocalServer::freeze() const {
  if (process_ != 0) ::kill(process_, SIGSTOP);
}

void LocalServer::thaw() const {
  if (process_ != 0) ::kill(process_, SIGCONT);
}

}  // namespace workloads::agents
