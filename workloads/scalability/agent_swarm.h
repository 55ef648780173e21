// A swarm as a program would write it: agents from System::spawn, with default options and typed messages.
#pragma once

#include <vector>

#include "workloads/runtime/agents/system.h"
#include "workloads/scalability/task_routes.h"

namespace workloads::swarm {

// The message that hands a job to the next agent.
struct JobMessage {
  std::uint32_t job = 0;
};

// Runs the jobs of task_routes.h.
class AgentSwarm {
 public:
  explicit AgentSwarm(const SwarmShape& shape)
      : jobs(shape), agents_(shape.agents), system_({.workers = shape.workers}) {}

  // Performs the tasks 0 to tasks - 1. The first call starts the agents.
  Outcome run(std::uint64_t tasks) {
    for (auto number = std::uint32_t(addresses_.size()); number < agents_; ++number)
      addresses_.push_back(system_.spawn(member, this, number));
    jobs.reset(tasks);
    for (std::uint32_t job = 0; job < agents_; ++job) system_.send(addresses_[job], JobMessage{job});
    system_.run();
    return jobs.outcome();
  }

  SwarmJobs jobs;

 private:
  static agents::Agent member(agents::Context& self, AgentSwarm* swarm, std::uint32_t number) {
    while (const agents::Message message = co_await self.receive()) swarm->handle(self, number, message);
  }
  void handle(agents::Context& self, std::uint32_t number, const agents::Message& message) {
    const std::optional<JobMessage> received = message.as<JobMessage>();
    if (!received) return;
    const std::uint32_t next = jobs.advance(received->job, number);
    if (next != SwarmJobs::finished) self.send(addresses_[next], *received);
  }

  const std::uint32_t agents_;
  std::vector<agents::Address> addresses_;
  agents::System system_;  // It's destroyed first, because its agents use the other members.
};

}  // namespace workloads::swarm
