// Runs an MCP server as a child process, and exchanges JSON lines with it on behalf of any number of agents.
#pragma once

#include <map>
#include <mutex>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "workloads/runtime/agents/core.h"

namespace workloads::agents {

// Returns the JSON reply to a message from an MCP server, or "" unless the message is a request. Pings are answered,
// and other requests are refused.
std::string reply_to_request(const nlohmann::json& message);

// Returns the entries of McpServer::environment as "NAME=value". A name that this process doesn't have is left out.
std::vector<std::string> named_variables(const std::vector<std::string>& entries);

class McpProcess {
 public:
  // The process gets a few harmless variables, and `variables` ("NAME=value"). Throws std::runtime_error if it can't be
  // started.
  explicit McpProcess(const std::vector<std::string>& command, const std::vector<std::string>& variables = {});
  // Closes the process's standard input, and kills the process if it doesn't exit by itself.
  ~McpProcess();
  McpProcess(const McpProcess&) = delete;

  // Writes a line, and returns the JSON response with this ID. Returns "" after a timeout, or if the agent is asked to
  // end. Throws std::runtime_error if the process has exited.
  Task<std::string> ask(Context& self, std::uint64_t id, std::string line, Duration timeout);
  // Queues a line, without waiting for the process to read it.
  void send_line(const std::string& line);

 private:
  struct PendingRequest {
    Core* core = nullptr;
    Address agent = nobody;
    std::uint64_t ticket = 0;
    std::string answer;
  };
  // The state that is shared with the I/O thread, which needs it until the process has exited.
  struct Shared {
    ~Shared();
    int program = -1, wake = -1;  // The process's socket, and an eventfd that signals data in `unsent`.
    std::mutex mutex;             // Guards the members below.
    std::map<std::uint64_t, PendingRequest*> asked;
    std::string unsent;
    bool has_ended = false;
  };
  static void serve(const std::shared_ptr<Shared>& shared, int child);
  static void handle_line(Shared& shared, const std::string& line);

  std::string name_;
  std::shared_ptr<Shared> shared_;
};

}  // namespace workloads::agents
