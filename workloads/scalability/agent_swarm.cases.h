// The names, the operation and the check of scalability/agents, which the competitors share.
#pragma once

#include <memory>
#include <string>

#include "harness/bench/bench.h"
#include "workloads/runtime/latency.h"
#include "workloads/scalability/task_routes.h"

namespace cases {

using workloads::swarm::SwarmShape, workloads::swarm::TaskWeight;

// All patterns, in the order of their names below.
inline constexpr std::array swarm_patterns = {workloads::swarm::Pattern::star, workloads::swarm::Pattern::ring,
                                              workloads::swarm::Pattern::mesh, workloads::swarm::Pattern::hierarchy};

// Returns the tasks of one operation. They take milliseconds, so that waking the workers hardly counts.
inline std::uint64_t swarm_tasks(TaskWeight weight) {
  return weight == TaskWeight::light ? 10'000 : weight == TaskWeight::medium ? 1000 : 100;
}

// Returns the operation of a class like AgentSwarm.
template <class Swarm>
auto swarm_operation(const std::shared_ptr<Swarm>& swarm, TaskWeight weight) {
  const std::uint64_t tasks = swarm_tasks(weight);
  return bench::op([swarm, tasks] { return swarm->run(tasks); })
      .items(double(tasks))
      .metric("latency_p99_ns", [swarm] { return workloads::percentile(swarm->jobs.latencies_ns(), 0.99); })
      .expect([expected = swarm->jobs.run_serially(tasks)](const workloads::swarm::Outcome& got) -> std::string {
        if (got.tasks != expected.tasks) return "only " + std::to_string(got.tasks) + " tasks were finished";
        return got == expected ? "" : "the checksum differs from that of a serial run";
      });
}

// Declares one cell of the grid for a class like AgentSwarm.
template <class Swarm>
bench::Spec swarm_spec(const SwarmShape& shape, const std::string& impl, const char* file = __builtin_FILE(),
                       int line = __builtin_LINE()) {
  constexpr std::array patterns = {"star", "ring", "mesh", "hierarchy"};
  constexpr std::array weights = {"light", "medium", "heavy"};
  return {.name = std::string("scalability/agents/pattern=") + patterns.at(std::size_t(shape.pattern)) +
                  "/task=" + weights.at(std::size_t(shape.weight)) + "/agents=" + std::to_string(shape.agents) +
                  "/workers=" + (shape.workers == 0 ? "all" : std::to_string(shape.workers)),
          .clock = bench::Clock::wall,
          .metrics = {{.name = "latency_p99_ns", .unit = "ns", .kind = bench::Kind::time, .tail = true}},
          .impl = impl,
          .make = [shape](const bench::Params&) -> std::unique_ptr<bench::Work> {
            return swarm_operation(std::make_shared<Swarm>(shape), shape.weight);
          },
          .file = file,
          .line = line};
}

}  // namespace cases
