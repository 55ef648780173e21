#include <gtest/gtest.h>

#include <fstream>
#include <string>

#include "harness/process/memory/allocation_counter.h"
#include "harness/process/starting/shell.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

TEST(JmhAllocations, AreNotJudgedIfAFixtureRunsInEachIterationOrCall) {
  const TemporaryFolder folder;
  ASSERT_EQ(shell("git init --quiet && mkdir a", folder.path).exit, 0);
  std::ofstream(folder.path + "/a/Own.java") << "class Own { @Setup(Level.Invocation) void fill() {} }";
  std::ofstream(folder.path + "/a/Input.java") << "class Input { @TearDown(value = Iteration) void drop() {} }";
  std::ofstream(folder.path + "/a/User.java") << "class User { @Benchmark void run(Input input) {} }";
  std::ofstream(folder.path + "/a/Once.java") << "class Once { @Setup(Level.Trial) void fill(Inputs all) {} }";
  SuiteSpec suite;
  suite.folder = folder.path;
  Launch launch;
  launch.samples = {{{.benchmark = "a", .metric = "time"}, 1, {1e-6}},
                    {{.benchmark = "a", .metric = "gc.alloc.rate.norm"}, 1, {64}}};
  const auto count = [&](const std::string& name) {
    Benchmark benchmark;
    benchmark.suite_name = name;
    return allocation_counter_of(SuiteKind::jmh)->read({suite, {}, {benchmark}, {1}}, {}, std::span(&launch, 1)).at(0);
  };
  for (const char* name : {"a.Own.run/size=1.5", "a.Own.Inner.run", "a.User.run"})
    EXPECT_EQ(count(name).problem, AllocationCount::Problem::unsupported) << name;
  EXPECT_EQ(count("a.Once.run").bytes, 64);
}

}  // namespace
}  // namespace harness
