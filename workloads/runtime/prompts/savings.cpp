#include "workloads/runtime/prompts/savings.h"

#include <algorithm>
#include <random>

namespace workloads::prompts {
namespace {

double fraction_saved(std::span<const Prompt> trace, Router& router) {
  std::uint64_t saved = 0, total_tokens = 0;
  for (const Prompt& prompt : trace) {
    saved += router.route(prompt)->saved_tokens;
    total_tokens += prompt.tokens;
  }
  return total_tokens == 0 ? 0 : double(saved) / double(total_tokens);
}

// Each agent has its own cache, and prompts are assigned at random.
double fraction_saved_at_random(std::span<const Prompt> trace, std::size_t agents, std::uint64_t tokens_each,
                                std::uint32_t block_tokens) {
  std::vector<Router> caches(agents, Router(1, tokens_each, block_tokens));
  std::mt19937 random(1);
  std::uint64_t saved = 0, total_tokens = 0;
  for (const Prompt& prompt : trace) {
    saved += caches[random() % agents].route(prompt)->saved_tokens;
    total_tokens += prompt.tokens;
  }
  return total_tokens == 0 ? 0 : double(saved) / double(total_tokens);
}

}  // namespace

Savings savings(std::span<const Prompt> trace, std::size_t agents, std::uint64_t total_capacity,
                std::uint32_t block_tokens) {
  std::uint64_t total_tokens = 0;
  for (const Prompt& prompt : trace) total_tokens += prompt.tokens + block_tokens;
  Router unbounded(1, total_tokens, block_tokens), shared(1, total_capacity, block_tokens);
  Router routed(agents, total_capacity / agents, block_tokens);
  Savings result = {};
  result.most = fraction_saved(trace, unbounded);
  result.shared = fraction_saved(trace, shared);
  result.routed = fraction_saved(trace, routed);
  result.random = fraction_saved_at_random(trace, agents, total_capacity / agents, block_tokens);
  std::uint64_t computed = 0, busiest = 0;
  for (std::size_t i = 0; i < agents; ++i) {
    computed += routed.computed_tokens(i);
    busiest = std::max(busiest, routed.computed_tokens(i));
  }
  result.busiest = computed == 0 ? 1 : double(busiest) * double(agents) / double(computed);
  return result;
}

}  // namespace workloads::prompts
