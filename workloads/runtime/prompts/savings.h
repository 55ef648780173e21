// Computes how many tokens routing saves on a trace of prompts, compared with other uses of the same memory.
#pragma once

#include <cstdint>
#include <span>

#include "workloads/runtime/prompts/router.h"

namespace workloads::prompts {

// Savings are fractions of all tokens in the prompts.
struct Savings {
  double most;     // with an unbounded cache
  double shared;   // with one cache of the total size
  double routed;   // with the router, and the memory split among the agents
  double random;   // with the same caches, and random assignment
  double busiest;  // with the router: tokens that the busiest agent computed, relative to the average
};

Savings savings(std::span<const Prompt> trace, std::size_t agents, std::uint64_t total_capacity,
                std::uint32_t block_tokens = 512);

}  // namespace workloads::prompts
