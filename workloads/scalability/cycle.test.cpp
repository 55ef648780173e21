#include "workloads/scalability/cycle.h"

#include <gtest/gtest.h>

#include <numeric>

namespace workloads::swarm {
namespace {

constexpr Handout all_handouts[] = {Handout::in_turn, Handout::least_loaded, Handout::largest_first};

TEST(Cycle, MatchesTheSequentialResult) {
  for (const std::size_t subtasks : {1, 2, 7, 20, 64}) {
    for (const std::size_t agents : {1, 3, 50}) {
      for (const Handout how : all_handouts) {
        Cycle cycle({.rows = 64, .columns = 33, .subtasks = subtasks, .agents = agents, .workers = 2, .handout = how});
        for (int turn = 0; turn < 3; ++turn) ASSERT_EQ(cycle.run(), subtasks);
        const std::vector<float> got = cycle.result();
        EXPECT_GT(cycle.balance(), 0);
        EXPECT_LE(cycle.balance(), 1);
        cycle.run_alone();
        EXPECT_EQ(got, cycle.result());
        EXPECT_NE(std::accumulate(got.begin(), got.end(), 0.0f), 0);
      }
    }
  }
}

TEST(Cycle, IsBalancedBeforeTheFirstRun) { EXPECT_EQ(Cycle({.rows = 8, .columns = 8, .subtasks = 4}).balance(), 1); }

TEST(CycleDeathTest, RejectsInvalidPlans) {
  EXPECT_DEATH(Cycle({.subtasks = 0}), "subtasks");
  EXPECT_DEATH(Cycle({.rows = 4, .subtasks = 5}), "subtasks");
  EXPECT_DEATH(Cycle({.agents = 0}), "agents");
}

}  // namespace
}  // namespace workloads::swarm
