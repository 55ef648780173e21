#include "workloads/runtime/agents/large_blocks.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <span>
#include <thread>
#include <vector>

namespace workloads::agents::detail {
namespace {

struct LargeBlocksTest : testing::Test {
  void shrink_to(std::size_t bytes) {
    while (live_bytes > bytes) {
      std::swap(live[random() % live.size()], live.back());
      const std::span<char> block = live.back();
      EXPECT_TRUE(block.front() == char(block.size()) && block.back() == char(block.size()));
      blocks.free(block.data(), block.size());
      live_bytes -= block.size();
      live.pop_back();
    }
  }
  void churn(std::size_t typical_bytes, std::size_t total_bytes) {
    for (int i = 0; i < 5000; ++i) {
      const std::size_t bytes = typical_bytes + random() % typical_bytes;
      const std::span<char> block = live.emplace_back(static_cast<char*>(blocks.allocate(bytes)), bytes);
      block.front() = block.back() = char(bytes);
      live_bytes += bytes;
      shrink_to(total_bytes);
    }
  }
  void TearDown() override {
    shrink_to(0);
    EXPECT_EQ(blocks.pool_bytes(), 0U);
  }
  LargeBlocks blocks;
  std::vector<std::span<char>> live;
  std::size_t live_bytes = 0;
  std::mt19937 random{1};
};

TEST_F(LargeBlocksTest, OnlyALargeWorkingSetGetsAPoolWhichFollowsItsAgentToAnotherThread) {
  churn(2000, 100'000);
  EXPECT_EQ(blocks.pool_bytes(), 0U);
  churn(20'000, 4'000'000);
  std::thread([this] { churn(20'000, 4'000'000); }).join();
  EXPECT_GT(blocks.pool_bytes(), 4'000'000U);
}

TEST_F(LargeBlocksTest, ThePoolStaysBoundedIfSizesChange) {
  for (std::size_t bytes = 1500; bytes < 100'000; bytes *= 2) {
    churn(bytes, 2'000'000);
    EXPECT_LT(blocks.pool_bytes(), 6'000'000U);
  }
}

TEST_F(LargeBlocksTest, ALargePoolHoldsLessThanHalfMoreThanItsLoad) {
  for (std::size_t bytes = 6000; bytes < 100'000; bytes *= 2) {
    churn(bytes, 16'000'000);
    EXPECT_LT(blocks.pool_bytes(), 24'000'000U);
  }
}

TEST_F(LargeBlocksTest, ThePoolShrinksWithItsLoad) {
  churn(200'000, 20'000'000);
  shrink_to(1'000'000);
  EXPECT_LT(blocks.pool_bytes(), 5'000'000U);
}

}  // namespace
}  // namespace workloads::agents::detail
