#include "harness/process/memory/freed_memory.h"

#include <gtest/gtest.h>

#include <cstdlib>

#include "harness/process/suite.h"

namespace harness {
namespace {

constexpr const char *trim_threshold_variable = "MALLOC_TRIM_THRESHOLD_",
                     *mmap_threshold_variable = "MALLOC_MMAP_THRESHOLD_";

std::map<std::string, std::string> variables_added_for(SuiteKind kind) {
  SuiteSpec suite;
  suite.kind = kind;
  suite.command = {"/bin/true"};
  LaunchRequest request;
  request.benchmarks.resize(1);
  return PreparedLaunch(suite, {}, request).command().added;
}

TEST(FreedMemory, IsKeptByBenchmarksButNotByWholePrograms) {
  unsetenv(trim_threshold_variable);
  unsetenv(mmap_threshold_variable);
  EXPECT_EQ(variables_added_for(SuiteKind::benchmark).at(mmap_threshold_variable), "33554432");
  EXPECT_TRUE(variables_added_for(SuiteKind::catch2).contains(trim_threshold_variable));
  EXPECT_FALSE(variables_added_for(SuiteKind::command).contains(trim_threshold_variable));
}

TEST(FreedMemory, RespectsTheUsersThreshold) {
  setenv(trim_threshold_variable, "131072", 1);
  Command command;
  keep_freed_memory(command);
  unsetenv(trim_threshold_variable);
  EXPECT_FALSE(command.added.contains(trim_threshold_variable));
  EXPECT_TRUE(command.added.contains(mmap_threshold_variable));
}

}  // namespace
}  // namespace harness
