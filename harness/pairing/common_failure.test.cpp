#include "harness/pairing/common_failure.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(CommonFailure, RequiresTheSameMessageFromBothVersions) {
  Arm old_build, new_build;
  old_build.suite.folder = "/builds/1";
  new_build.suite.folder = "/builds/2";
  Task task;
  task.base.suite_name = task.head.suite_name = "parse";
  task.base_arm = &old_build;
  task.head_arm = &new_build;
  const struct {
    std::string base, head, common;
  } cases[] = {
      {"no memory", "no memory", "no memory"},
      {"no memory", "no file", ""},
      {"no memory", "", ""},
      {"", "", ""},
      {"parse: no memory", "parse: no memory", "no memory"},
      {"parse: ", "parse: ", "parse: "},
      {"no x for /builds/1/a.js", "no x for /builds/2/a.js", "no x for a.js"},
  };
  for (const auto& c : cases) {
    Launch base, head;
    base.failure = c.base;
    head.failure = c.head;
    EXPECT_EQ(common_failure(task, base, head), c.common) << c.base << " | " << c.head;
  }
}

}  // namespace
}  // namespace harness
