// Tests which earlier benchmarks run before one that needs their data.
#include "harness/pairing/predecessors.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace harness {
namespace {

std::vector<std::string> launched_for_last(SuiteKind kind, const char* lane, const std::vector<std::string>& names) {
  Arm arm;
  arm.suite.kind = kind;
  arm.listing.lane = lane;
  for (const std::string& name : names) arm.listing.benchmarks.emplace_back().suite_name = name;
  Task task;
  task.base = task.head = arm.listing.benchmarks.back();
  task.base_arm = task.head_arm = &arm;
  std::vector<std::string> launched;
  for (const Task& each : with_predecessors(task)) launched.push_back(each.head.suite_name);
  return launched;
}

TEST(Predecessors, ComeFromOtherFilesOnlyIfThoseShareTheProcess) {
  EXPECT_THAT(launched_for_last(SuiteKind::vitest, "node", {"a.ts > other", "b.ts > fill", "b.ts > read"}),
              testing::ElementsAre("b.ts > fill", "b.ts > read"));
  EXPECT_THAT(launched_for_last(SuiteKind::pytest, "python", {"a.py::fill", "b.py::read"}),
              testing::ElementsAre("a.py::fill", "b.py::read"));
}

}  // namespace
}  // namespace harness
