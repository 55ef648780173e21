#include "workloads/scalability/agent_swarm.h"

#include <gtest/gtest.h>

#include <set>

namespace workloads::swarm {
namespace {

TEST(AgentSwarm, EveryShapeGetsTheResultOfASerialRun) {
  for (const Pattern pattern : {Pattern::star, Pattern::ring, Pattern::mesh, Pattern::hierarchy}) {
    for (const SwarmShape& shape : {SwarmShape{pattern, TaskWeight::light, 50, 3},
                                    {pattern, TaskWeight::medium, 7, 2},
                                    {pattern, TaskWeight::heavy, 1, 1}}) {
      AgentSwarm swarm(shape);
      SwarmJobs serial({.weight = shape.weight});
      for (const std::uint64_t tasks : {120U, 3U}) EXPECT_EQ(swarm.run(tasks), serial.run_serially(tasks));
      EXPECT_EQ(swarm.jobs.latencies_ns().size(), 123U);
    }
  }
}

TEST(AgentSwarm, RoutesFollowTheirPattern) {
  const auto visited = [](Pattern pattern, std::uint64_t task) {
    const TaskRoute route = route_of({.pattern = pattern, .agents = 20}, 7, task);
    return std::vector(route.agents.begin(), route.agents.begin() + route.hops + 1);
  };
  using Agents = std::vector<std::uint32_t>;
  std::set<std::uint32_t> partners;
  for (std::uint64_t task = 0; task < 500; ++task) {
    const std::uint32_t partner = visited(Pattern::mesh, task).at(1);
    partners.insert(partner);
    EXPECT_EQ(visited(Pattern::ring, task), Agents({7, 8}));
    EXPECT_EQ(visited(Pattern::star, task), partner == 0 ? Agents({7, 0}) : Agents({7, 0, partner}));
    Agents leaders = {7, 5, partner / 5 * 5, partner};
    leaders.erase(std::unique(leaders.begin(), leaders.end()), leaders.end());
    EXPECT_EQ(visited(Pattern::hierarchy, task), leaders);
  }
  EXPECT_EQ(partners.size(), 19U);
  EXPECT_FALSE(partners.contains(7));
}

TEST(AgentSwarm, AMessageToTheWrongAgentLosesItsTask) {
  SwarmJobs jobs({.weight = TaskWeight::light, .agents = 3});
  jobs.reset(1);
  EXPECT_EQ(jobs.advance(0, 0), 1U);
  EXPECT_EQ(jobs.advance(0, 2), SwarmJobs::finished);
  EXPECT_EQ(jobs.outcome().tasks, 0U);
}

}  // namespace
}  // namespace workloads::swarm
