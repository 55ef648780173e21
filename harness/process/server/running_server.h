// Starts one server on a port of its own, waits until it's ready, and measures single runs of a load against it.
#pragma once

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "harness/model/model.h"
#include "harness/process/machine/process_tree.h"
#include "harness/process/server/ports.h"
#include "harness/process/server/traffic_counter.h"
#include "harness/process/starting/background_process.h"
#include "harness/process/suite.h"

namespace harness {

// The server or its load failed. The text has {port} in place of the number, so that equal failures have equal texts.
struct ServerFailure : std::runtime_error {
  using std::runtime_error::runtime_error;
  std::string output = {};  // the end of the server's output, which may have a stack trace
};

// A load, and the suite that provides its folder, its pattern and its time limit.
struct ServerLoad {
  const SuiteSpec* suite = nullptr;
  const ServerSettings::Load* load = nullptr;

  bool operator==(const ServerLoad&) const = default;
};

// One run of the load.
struct ServerTurn {
  double wall_s = 0;
  double cpu_s = 0;            // the server's CPU time since the end of its previous turn
  bool is_cpu_coarse = false;  // `cpu_s` includes processes that have exited (process_tree.h)
  double load_cpu_s = 0;
  std::int64_t requests = 1;  // 1 if the number is unknown
  Launch::Batch when = {};
};

// These return the command with the port filled in, and with PORT in its environment.
Command server_command(const SuiteSpec& suite, int port);
Command client_command(const SuiteSpec& suite, const std::vector<std::string>& arguments, int port);

// Returns the address on which the port accepts connections.
std::optional<Loopback> open_address(int port);

// Functions throw ServerFailure if the server or the load fails. The destructor ends the server's whole process tree.
class RunningServer {
 public:
  // Reserves a port and runs the suite's `prepare`. The caller may then adjust command() before start().
  explicit RunningServer(const SuiteSpec& suite);

  Command& command() { return command_; }
  void start() { process_.emplace(command_); }
  // Also checks that the process listening on the port belongs to this server.
  void wait_until_ready();
  // Runs the load once through a TrafficCounter. Returns nothing if that doesn't work with this server or load.
  std::optional<Traffic> count_traffic(const ServerLoad& load, const std::vector<int>& cores);
  // Runs the load once, and waits until the server has finished any remaining work, such as garbage collection.
  ServerTurn take_turn(const ServerLoad& load, const std::vector<int>& cores);
  void ask_to_end();
  // A server may still be starting when its port opens.
  void finish_starting() { wait_until_idle(1); }

  const TreeUsage& usage() const { return usage_; }  // after the last turn
  const std::optional<ServerTurn>& first_load() const { return first_load_; }
  std::int64_t peak_memory_bytes() const { return peak_memory_of_tree(process_->id()); }
  bool listens_beyond_loopback() const { return listens_beyond_loopback_; }

 private:
  struct OwnPorts {
    bool has_given = false, is_given_foreign = false, is_given_public = false;
    std::vector<int> others = {};
  };
  OwnPorts own_ports() const;
  [[noreturn]] void fail(std::string why, bool with_output = true);
  void fail_if_ended(const char* when, int wait_ms = 0);
  [[noreturn]] void fail_for_other_port(const OwnPorts& ports);
  void wait_until_idle(double limit_s);

  const SuiteSpec& suite_;
  const ReservedPort port_;
  Command command_;
  std::optional<BackgroundProcess> process_;
  std::optional<Loopback> address_;  // nothing if the server doesn't use TCP
  bool listens_beyond_loopback_ = false, was_missed_by_load_ = false;
  std::optional<std::int64_t> requests_;  // the number of requests in the previous turn
  std::string error_status_;              // the first one that the relay saw
  std::optional<ServerTurn> first_load_;
  TreeUsage usage_;
};

}  // namespace harness
