#include "harness/pairing/groups.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(Groups, StayWithinTheTimeLimitOfAProcess) {
  Arm arm;
  arm.suite.limit_s = 60;
  arm.listing.takes_several = true;
  arm.listing.start_s = 1;
  std::vector<Task> tasks(3);
  for (Task& task : tasks) {
    task.base_arm = task.head_arm = &arm;
    task.measured_s = 9;
  }
  const auto groups = [&] { return groups_of(tasks, [](const Task& task) -> const Task& { return task; }).size(); };
  EXPECT_EQ(groups(), 2u);
  arm.listing.measures_all = true;  // a launch then takes as long for one task as for all
  EXPECT_EQ(groups(), 1u);
}

TEST(Groups, AreEquallyLong) {
  Arm arm;
  arm.suite.limit_s = 60;
  arm.listing.takes_several = true;
  arm.listing.start_s = 1;
  std::vector<Task> tasks(6);
  for (Task& task : tasks) {
    task.base_arm = task.head_arm = &arm;
    task.measured_s = 3.5;  // Five fit into a process.
  }
  EXPECT_EQ(groups_of(tasks, [](const Task& task) -> const Task& { return task; }),
            (std::vector<std::vector<std::size_t>>{{0, 1, 2}, {3, 4, 5}}));
}

TEST(Groups, FollowCatch2TestCasesInLongRuns) {
  Arm arm;
  arm.suite.kind = SuiteKind::catch2;
  arm.listing.takes_several = true;
  std::vector<Task> tasks;
  for (const char* name : {"Parse/small", "Sort/all", "Parse/large"}) {
    Task& task = tasks.emplace_back();
    task.base_arm = task.head_arm = &arm;
    task.base.suite_name = name;
    task.is_plain = true;
    task.measured_s = 9;
  }
  EXPECT_EQ(groups_of(tasks, [](const Task& task) -> const Task& { return task; }),
            (std::vector<std::vector<std::size_t>>{{0, 2}, {1}}));
}

}  // namespace
}  // namespace harness
