// Publishes the status of a running system. Twice a second, a thread writes the status to a file, from which `swarmperf
// watch --http` renders a live page:
//
//   System system;
//   const StatusFile status(system);  // agents.json in this folder
//
// Agents are listed by SpawnOptions::name. Further processes with the same path write to agents-PID.json in the same
// folder, and the page shows them all.
//
// The same thread checks the rules of a monitor (monitor.h), and reports alerts when they change:
//
//   const StatusFile status(system, {.tell = [&](const auto& alerts) { channels.tell(alerts); }});
#pragma once

#include <condition_variable>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "workloads/runtime/agents/system.h"
#include "workloads/runtime/monitor/monitor.h"

namespace workloads::agents {

class StatusFile {
 public:
  // A custom gauge. The status thread calls `read`.
  struct Shown {
    std::string name;
    std::function<double()> read;
  };
  struct Plan {
    std::string path = "agents.json";
    std::vector<swarm::Rule> rules = swarm::usual_rules();
    std::vector<Shown> gauges = {};                                           // in addition to those in gauges.h
    std::function<void(const std::vector<swarm::Alert>& changed)> tell = {};  // called on the status thread
    Duration every = std::chrono::milliseconds{500};
  };

  // Writes the file for the first time, and throws std::system_error if that fails. Later writes that fail are retried.
  // The system must outlive this object.
  explicit StatusFile(System& system) : StatusFile(system, Plan{}) {}
  StatusFile(System& system, Plan plan);
  // Writes the file one last time, with the state "ended".
  ~StatusFile();
  StatusFile(const StatusFile&) = delete;

 private:
  struct Parts;
  void run();

  std::unique_ptr<Parts> parts_;
  std::mutex mutex_;  // guards the members below
  std::condition_variable changed_;
  bool ends_ = false;
  std::thread thread_;
};

}  // namespace workloads::agents
