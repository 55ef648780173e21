#include "workloads/runtime/agents/block_cache.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <span>
#include <thread>
#include <vector>

namespace {

using namespace workloads::agents::detail;

TEST(BlockCache, BlocksDoNotOverlapAndMayBeFreedByAnotherThread) {
  std::vector<std::span<char>> blocks;
  const auto check_and_free = [&blocks] {
    for (const std::span<char> block : blocks) {
      EXPECT_EQ(std::size_t(std::count(block.begin(), block.end(), char(block.size()))), block.size());
      free_block(block.data(), block.size());
    }
    blocks.clear();
  };
  for (int round = 0; round < 3; ++round) {
    for (std::size_t bytes = 0; bytes < 1100; ++bytes) {
      blocks.emplace_back(static_cast<char*>(allocate_block(bytes)), bytes);
      std::fill(blocks.back().begin(), blocks.back().end(), char(bytes));
    }
    if (round < 2) check_and_free();
  }
  std::thread(check_and_free).join();
}

TEST(BlockCache, KeepsLargeAlignments) {
  struct alignas(256) Wide : CacheAllocated {};
  const auto alone = std::make_unique<Wide>();
  const auto shared = std::allocate_shared<Wide>(CacheAllocator<Wide>());
  EXPECT_EQ(reinterpret_cast<std::uintptr_t>(alone.get()) % 256, 0u);
  EXPECT_EQ(reinterpret_cast<std::uintptr_t>(shared.get()) % 256, 0u);
}

}  // namespace
