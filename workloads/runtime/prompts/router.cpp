#include "workloads/runtime/prompts/router.h"

#include <algorithm>
#include <limits>

namespace workloads::prompts {
namespace {

// How many extra tokens of computation the router accepts to avoid one token of load imbalance. On the published
// traces, any value from 0.001 to 0.05 saves at least 98 % as much as one shared cache, with loads that differ by 3 %;
// 0.2 saves 94 %. The penalty also prevents a prefix shared by all prompts from sending every prompt to the same agent.
constexpr double imbalance_penalty = 0.01;

}  // namespace

Router::Router(std::size_t agents, std::uint64_t tokens_each, std::uint32_t block_tokens)
    : block_tokens_(block_tokens), agents_(agents, Agent{Cache(std::size_t(tokens_each / block_tokens))}) {}

std::uint32_t Router::saved(const Agent& agent, const Prompt& prompt) const {
  const std::uint64_t cached_tokens = std::uint64_t(agent.cache.remembered(prompt.blocks)) * block_tokens_;
  return std::uint32_t(std::min<std::uint64_t>(cached_tokens, prompt.tokens));
}

double Router::least_load() const {
  double min_load = std::numeric_limits<double>::infinity();
  for (const Agent& agent : agents_) {
    if (agent.is_here) min_load = std::min(min_load, agent.load);
  }
  return min_load;
}

std::optional<RouteResult> Router::route(const Prompt& prompt) {
  const double min_load = least_load();
  std::optional<RouteResult> best;
  double best_cost = 0;
  for (std::size_t i = 0; i < agents_.size(); ++i) {
    const Agent& agent = agents_[i];
    if (!agent.is_here) continue;
    const std::uint32_t cached_tokens = saved(agent, prompt);
    const double cost = imbalance_penalty * (agent.load - min_load) - cached_tokens;
    if (best && cost >= best_cost) continue;
    best = {i, cached_tokens};
    best_cost = cost;
  }
  if (!best) return best;
  Agent& agent = agents_[best->agent];
  agent.cache.keep(prompt.blocks);
  agent.computed += prompt.tokens - best->saved_tokens;
  agent.load += prompt.tokens - best->saved_tokens;
  return best;
}

void Router::leave(std::size_t agent) {
  agents_[agent].is_here = false;
  agents_[agent].cache.clear();
}

void Router::join(std::size_t agent) {
  if (agents_[agent].is_here) return;
  const double min_load = least_load();
  if (min_load < std::numeric_limits<double>::infinity()) agents_[agent].load = min_load;
  agents_[agent].is_here = true;
}

}  // namespace workloads::prompts
