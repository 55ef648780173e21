#include "harness/process/freed_memory.h"

#include <gtest/gtest.h>

#include <cstdlib>

#include "harness/process/suite.h"

namespace harness {
namespace {

constexpr const char *trim = "MALLOC_TRIM_THRESHOLD_", *map = "MALLOC_MMAP_THRESHOLD_";

std::map<std::string, std::string> added_for(SuiteKind kind) {
  SuiteSpec suite;
  suite.kind = kind;
  suite.command = {"/bin/true"};
  LaunchRequest request;
  request.benchmarks.resize(1);
  return PreparedLaunch(suite, {}, request).command().added;
}

TEST(FreedMemory, IsKeptByBenchmarksButNotByWholePrograms) {
  unsetenv(trim);
  unsetenv(map);
  EXPECT_EQ(added_for(SuiteKind::benchmark).at(map), "33554432");
  EXPECT_TRUE(added_for(SuiteKind::catch2).contains(trim));
  EXPECT_FALSE(added_for(SuiteKind::command).contains(trim));
}

TEST(FreedMemory, RespectsTheUsersThreshold) {
  setenv(trim, "131072", 1);
  Command command;
  keep_freed_memory(command);
  unsetenv(trim);
  EXPECT_FALSE(command.added.contains(trim));
  EXPECT_TRUE(command.added.contains(map));
}

}  // namespace
}  // namespace harness
