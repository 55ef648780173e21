// Benchmarks a round in which 5 to 100 agents all learn the sum of their values (runtime/scheduler/topology.h).
// impl=own chooses the topology by the number of agents. impl=mesh and impl=tree always use that topology.
#include "workloads/scalability/round.h"

#include <numeric>
#include <vector>

#include "harness/bench/bench.h"

namespace {

using namespace bench;
using workloads::swarm::Rounds, workloads::swarm::Topology;

std::unique_ptr<Work> round_case(std::size_t agents, Topology topology) {
  auto rounds = std::make_shared<Rounds>(agents, 1, topology);
  auto latest = std::make_shared<Rounds::Outcome>();
  std::vector<std::uint64_t> values(agents);
  std::iota(values.begin(), values.end(), 1u);
  return op([=] {
           *latest = rounds->run(values);
           return latest->informed;
         })
      .items(double(agents))
      .metric("messages", [latest] { return double(latest->messages); })
      .expect([=](std::size_t informed) -> std::string {
        if (latest->sum != agents * (agents + 1) / 2) return "the sum is wrong";
        return informed == agents ? "" : std::to_string(informed) + " agents know the sum";
      });
}

Spec round_spec(std::string impl, Topology (*topology)(std::size_t agents)) {
  return {.name = "scalability/round",
          .version = 2,
          .params = grid("agents", {5, 10, 20, 50, 100}),
          .metrics = {{.name = "messages", .unit = "1", .exact = true}},
          .impl = std::move(impl),
          .make = [topology](const Params& p) {
            const auto agents = std::size_t(p["agents"]);
            return round_case(agents, topology(agents));
          }};
}

BENCH(round_spec("own", workloads::swarm::topology_for));
BENCH(round_spec("mesh", [](std::size_t) { return Topology::mesh; }));
BENCH(round_spec("tree", [](std::size_t) { return Topology::tree; }));

}  // namespace
