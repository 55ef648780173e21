// Generates seeded prompts for tests and benchmarks. They model chats of several turns: each prompt is the whole chat
// so far, and all share the first block.
#pragma once

#include <random>
#include <vector>

#include "workloads/runtime/prompts/router.h"

namespace workloads::prompts {

inline std::vector<Prompt> chats(std::size_t prompts, std::size_t open_chats, std::uint32_t seed,
                                 std::uint32_t block_tokens = 512) {
  std::mt19937 random(seed);
  Block next = 1;
  const Prompt fresh = {block_tokens, {0}};
  std::vector<Prompt> chat(open_chats, fresh), trace;
  for (std::size_t i = 0; i < prompts; ++i) {
    Prompt& prompt = chat[random() % open_chats];
    if (random() % 6 == 0) prompt = fresh;
    for (std::size_t more = 1 + random() % 8; more > 0; --more) {
      prompt.blocks.push_back(next++);
      prompt.tokens += block_tokens;
    }
    trace.push_back(prompt);
  }
  return trace;
}

}  // namespace workloads::prompts
