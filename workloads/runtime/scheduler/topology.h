// Communication patterns for agents that all need the same result, such as a vote or an average.
//
//   mesh   each agent sends to all others: agents * (agents - 1) messages, in one hop
//   tree   partial sums go up and the result comes down: 2 * (agents - 1) messages, with one hop for each level
#pragma once

#include <algorithm>
#include <cstddef>

namespace workloads::swarm {

enum class Topology { mesh, tree };

// With three or more agents, a tree is faster because it needs fewer messages. With two, both need two messages, and a
// mesh saves one hop.
inline constexpr std::size_t mesh_agents_max = 2, tree_children = 4;
constexpr Topology topology_for(std::size_t agents) {
  return agents > mesh_agents_max ? Topology::tree : Topology::mesh;
}

// An agent's parent and children in a tree of `agents` nodes. Agent 0 is the root.
struct TreePosition {
  TreePosition(std::size_t agent, std::size_t agents)
      : parent((agent - 1) / tree_children),
        first_child(std::min(agent * tree_children + 1, agents)),
        children(std::min(tree_children, agents - first_child)) {}
  std::size_t parent;  // Meaningless for the root.
  std::size_t first_child, children;
};

}  // namespace workloads::swarm
