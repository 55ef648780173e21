// Routes each prompt to the agent that has cached its longest prefix, so that the caches of several agents save nearly
// as much as one shared cache of the same total size. build/release/prompt_savings prints how close they come.
//
// This saves computation, not transfer: the whole prompt is still sent.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "workloads/runtime/prompts/cache.h"

namespace workloads::prompts {

struct Prompt {
  std::uint32_t tokens = 0;
  std::vector<Block> blocks = {};  // the last one may be shorter than a block
};

// The agent that was chosen for a prompt.
struct RouteResult {
  std::size_t agent = 0;
  std::uint32_t saved_tokens = 0;  // tokens that this agent has cached

  // Saved state refers to this name (typed.h).
  static constexpr const char* packed_name = "workloads::prompts::Routed";
};

// A router isn't thread-safe. Use it from the thread that distributes the work.
class Router {
 public:
  // `tokens_each` is the capacity of each agent's cache.
  Router(std::size_t agents, std::uint64_t tokens_each, std::uint32_t block_tokens = 512);

  // Returns nullopt if there's no agent.
  std::optional<RouteResult> route(const Prompt& prompt);
  // Removes the agent, and clears its cache. join() adds it again.
  void leave(std::size_t agent);
  void join(std::size_t agent);

  // Returns the number of tokens that the agent had to compute.
  std::uint64_t computed_tokens(std::size_t agent) const { return agents_[agent].computed; }

 private:
  struct Agent {
    Cache cache;
    std::uint64_t computed = 0;
    double load = 0;  // like `computed`, but starts at the lowest current load when the agent joins
    bool is_here = true;
  };
  std::uint32_t saved(const Agent& agent, const Prompt& prompt) const;
  double least_load() const;

  std::uint32_t block_tokens_;
  std::vector<Agent> agents_;
};

}  // namespace workloads::prompts
