#include "harness/pairing/time_left.h"

#include <gtest/gtest.h>

#include <vector>

namespace harness {
namespace {

// Vitest, for instance: a pair needs 8 s to start both processes, and then 4 s for 30 benchmarks.
class TimeLeft : public testing::Test {
 protected:
  TimeLeft() {
    arm_.listing.takes_several = true;
    arm_.listing.start_s = 4;
    for (Task& task : tasks_) {
      task.base_arm = task.head_arm = &arm_;
      all_.push_back({.task = &task, .launches = 8, .launch_s = 12.0 / 30, .together = 30});
    }
  }
  Arm arm_;
  std::vector<Task> tasks_ = std::vector<Task>(30);
  std::vector<RemainingWork> all_;
};

TEST_F(TimeLeft, StartupCostIsIndependentOfBenchmarkCount) {
  EXPECT_NEAR(time_left(all_, true), 8 * 12, 1e-9);
  EXPECT_NEAR(time_left(std::span(all_).first(3), true), 8 * 8.4, 1e-9);
  for (std::size_t i = 3; i < all_.size(); ++i) all_[i].launches = 1;
  EXPECT_NEAR(time_left(all_, true), 12 + 7 * 8.4, 1e-9);
}

TEST_F(TimeLeft, OneBenchmarkCostsAFullRunIfTheSuiteCannotSelect) {
  arm_.listing.measures_all = true;
  EXPECT_NEAR(time_left(std::span(all_).first(1), true), 8 * 12, 8 * 0.4);
}

TEST_F(TimeLeft, OneLaunchIsNotDividedAmongCores) {
  for (RemainingWork& each : all_) each.cores = 4;
  EXPECT_NEAR(time_left(all_, false), 8 * 12, 1e-9);
  EXPECT_NEAR(time_left(all_, true), 2 * 12, 1e-9) << "but four of its pairs run at once";
  std::vector<Task> quick(10);
  Arm arm;
  for (Task& task : quick) {
    task.base_arm = task.head_arm = &arm;
    all_.push_back({.task = &task, .launches = 8, .launch_s = 0.2, .cores = 4});
  }
  EXPECT_NEAR(time_left(all_, true), 8 * 12, 1e-9) << "the other cores are done long before";
}

}  // namespace
}  // namespace harness
