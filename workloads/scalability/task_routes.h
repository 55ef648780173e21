// The work of a swarm, without the runtime that carries its messages. Our agents, the bare scheduler and Asio all use
// this code, so their times only differ by the runtime.
//
// Each agent owns one job, which performs that agent's share of the tasks, one after the other. The owner does the
// first half of a task, a partner does the second, and the result goes back along the same route. A message only
// carries the number of the job; its data stays in shared memory.
#pragma once

#include <array>
#include <cstdint>
#include <vector>

#include "workloads/scalability/swarm.h"
#include "workloads/scalability/task.h"

namespace workloads::swarm {

// How a task reaches its partner: through agent 0, to the next agent, directly, or through the leaders of both groups.
// Except in a ring, the task's number picks any other agent as the partner.
enum class Pattern { star, ring, mesh, hierarchy };
// A light task only updates a checksum, a medium one is a Task, and a heavy one is twenty of those.
enum class TaskWeight { light, medium, heavy };

// One cell of the grid of swarms.
struct SwarmShape {
  Pattern pattern = Pattern::ring;
  TaskWeight weight = TaskWeight::medium;
  std::uint32_t agents = 1;
  int workers = 0;  // 0 means one for each core.
};

// The agents that a task visits, from its owner to its partner.
struct TaskRoute {
  std::array<std::uint32_t, 4> agents = {};
  std::uint32_t hops = 0;
};
// Returns the route of a task. An agent that is alone sends the task to itself.
TaskRoute route_of(const SwarmShape& shape, std::uint32_t owner, std::uint64_t task);

// The jobs of all agents. Only the agent that has a job's message may advance that job.
class SwarmJobs {
 public:
  // g++ returns a std::optional through memory, which would take a tenth of a light task's time.
  static constexpr std::uint32_t finished = ~std::uint32_t(0);

  explicit SwarmJobs(const SwarmShape& shape);

  // Prepares a run of the tasks 0 to tasks - 1. To start it, send each job to its owner, which has the same number.
  void reset(std::uint64_t tasks);
  // Does `agent`'s part of the job, and returns the agent to send it to, or `finished`.
  std::uint32_t advance(std::uint32_t job, std::uint32_t agent);
  // Returns the result of the last run. It's wrong if any message went to the wrong agent.
  Outcome outcome() const;
  // Performs the same tasks in the same memory, without routes or messages.
  Outcome run_serially(std::uint64_t tasks);

  // Returns the nanoseconds from the start of each recent task until its owner had the result.
  std::vector<std::uint64_t> latencies_ns() const;
  // Returns the size of the data that one agent's tasks work on.
  std::size_t task_bytes() const { return parts_ * sizeof(Task); }

 private:
  struct alignas(64) Job {
    std::uint64_t task = 0, result = 0, start_ns = 0;
    TaskRoute route;
    std::uint32_t step = 0;  // the messages that this task has taken; 0 before the first task
    Outcome outcome;
    std::vector<Task> parts;
    std::vector<std::uint64_t> latencies_ns;  // a ring buffer
    std::size_t latency_count = 0;
  };
  void do_first_half(Job& job) const;
  void do_second_half(Job& job) const;

  const SwarmShape shape_;
  const std::size_t parts_;
  const World world_;
  std::uint64_t tasks_ = 0;
  std::vector<Job> jobs_;
};

}  // namespace workloads::swarm
