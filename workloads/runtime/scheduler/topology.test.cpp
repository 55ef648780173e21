#include "workloads/runtime/scheduler/topology.h"

#include <gtest/gtest.h>

#include <vector>

namespace workloads::swarm {
namespace {

TEST(Topology, HasTheFewestMessages) {
  for (const std::size_t agents : {2, 3, 20, 21, 100}) {
    const std::size_t in_mesh = agents * (agents - 1), in_tree = 2 * (agents - 1);
    EXPECT_EQ(topology_for(agents), in_tree < in_mesh ? Topology::tree : Topology::mesh) << agents;
  }
}

TEST(Topology, EveryAgentButTheRootIsTheChildOfItsParent) {
  for (const std::size_t agents : {1, 2, 5, 6, 21, 100}) {
    std::vector<std::size_t> parents(agents, agents);
    for (std::size_t agent = 0; agent < agents; ++agent) {
      const TreePosition position(agent, agents);
      ASSERT_LE(position.first_child + position.children, agents);
      for (std::size_t child = 0; child < position.children; ++child) parents[position.first_child + child] = agent;
    }
    EXPECT_EQ(parents[0], agents);
    for (std::size_t agent = 1; agent < agents; ++agent) EXPECT_EQ(parents[agent], TreePosition(agent, agents).parent);
  }
}

}  // namespace
}  // namespace workloads::swarm
