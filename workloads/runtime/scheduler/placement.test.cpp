#include "workloads/runtime/scheduler/placement.h"

#include <gtest/gtest.h>

#include <random>

namespace workloads::swarm {
namespace {

struct PlacementTest : testing::Test {
  // Returns the time that the chosen placements took, divided by that of the better one.
  double relative_time(std::uint64_t one_worker_ns, std::uint64_t all_workers_ns) {
    constexpr std::uint64_t windows = 100'000;
    std::uint64_t sum_ns = 0;
    for (std::uint64_t i = 0; i < windows; ++i) {
      const std::uint64_t message_ns = placement.uses_one_worker() ? one_worker_ns : all_workers_ns;
      const std::uint64_t interruption_ns = random() % 50 == 0 ? 4'000'000 : 0;
      sum_ns += message_ns;
      placement.record(messages += Placement::window_messages,
                       time_ns += message_ns * Placement::window_messages + interruption_ns);
    }
    return double(sum_ns) / double(windows * std::min(one_worker_ns, all_workers_ns));
  }
  Placement placement;
  std::uint64_t messages = 0, time_ns = 0;
  std::mt19937 random{1};
};

TEST_F(PlacementTest, FollowsTheFasterPlacementAsTheWorkChanges) {
  EXPECT_LT(relative_time(80, 300), 1.03);
  EXPECT_LT(relative_time(80, 10), 1.2);
  EXPECT_LT(relative_time(80, 10), 1.03);
  EXPECT_LT(relative_time(100, 120), 1.03);
  EXPECT_LT(relative_time(3000, 1500), 1.001);
}

TEST_F(PlacementTest, NeverTriesOneWorkerForSlowMessages) { EXPECT_EQ(relative_time(3000, 1500), 1); }

}  // namespace
}  // namespace workloads::swarm
