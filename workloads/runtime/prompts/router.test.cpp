#include "workloads/runtime/prompts/router.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "workloads/runtime/prompts/chats.h"
#include "workloads/runtime/prompts/savings.h"

namespace workloads::prompts {
namespace {

TEST(PromptCache, MatchesOnlyAContiguousPrefix) {
  Cache cache(8);
  cache.keep(std::vector<Block>{1, 2, 3});
  EXPECT_EQ(cache.remembered(std::vector<Block>{1, 2, 4}), 2U);
  EXPECT_EQ(cache.remembered(std::vector<Block>{4, 2, 3}), 0U);
  EXPECT_EQ(cache.remembered(std::vector<Block>{1, 2, 3, 5}), 3U);
}

TEST(PromptCache, EvictsTheEndOfAPromptFirst) {
  Cache cache(4);
  cache.keep(std::vector<Block>{1, 2, 3});
  cache.keep(std::vector<Block>{7, 8});
  EXPECT_EQ(cache.remembered(std::vector<Block>{1, 2, 3}), 2U);
  EXPECT_EQ(cache.remembered(std::vector<Block>{7, 8}), 2U);
  cache.keep(std::vector<Block>{1, 2, 3, 4, 5, 6});
  EXPECT_EQ(cache.size(), 4U);
  EXPECT_EQ(cache.remembered(std::vector<Block>{1, 2, 3, 4, 5, 6}), 4U) << "one prompt may be larger than the memory";
}

TEST(PromptRouter, RoutesASharedPrefixToTheSameAgent) {
  Router router(3, 100 * 512);
  const Prompt first{1500, {1, 2, 3}}, other{1500, {7, 8, 9}};
  const std::size_t agent = router.route(first)->agent;
  EXPECT_NE(router.route(other)->agent, agent) << "it remembers nothing of this, and is busier";
  const RouteResult again = *router.route({2000, {1, 2, 3, 4}});
  EXPECT_EQ(again.agent, agent);
  EXPECT_EQ(again.saved_tokens, 1536U);
  EXPECT_EQ(router.route(first)->saved_tokens, 1500U) << "no more than there are";
}

TEST(PromptRouter, ContinuesWhenAnAgentLeaves) {
  Router router(2, 100 * 512);
  const Prompt prompt{1024, {1, 2}};
  const std::size_t agent = router.route(prompt)->agent;
  router.leave(agent);
  const RouteResult moved = *router.route(prompt);
  EXPECT_NE(moved.agent, agent);
  EXPECT_EQ(moved.saved_tokens, 0U);
  router.leave(moved.agent);
  EXPECT_FALSE(router.route(prompt).has_value());
  router.join(agent);
  EXPECT_EQ(router.route(prompt)->saved_tokens, 0U) << "what it remembered is gone";
}

TEST(PromptRouter, SavesNearlyAsMuchAsOneSharedCache) {
  for (const std::uint32_t seed : {1U, 2U, 3U}) {
    const auto trace = chats(3000, 300, seed);
    const Savings result = savings(trace, 10, 2000 * 512);
    EXPECT_GT(result.most, result.shared);
    EXPECT_GT(result.routed, 0.95 * result.shared) << seed;
    EXPECT_LT(result.random, 0.5 * result.shared) << seed;
    EXPECT_LT(result.busiest, 1.1) << seed;
  }
}

TEST(PromptRouter, AnEmptyTraceSavesNothing) {
  const Savings result = savings({}, 10, 512);
  EXPECT_EQ(result.most, 0);
  EXPECT_EQ(result.routed, 0);
}

}  // namespace
}  // namespace workloads::prompts
