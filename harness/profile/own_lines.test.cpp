#include "harness/profile/own_lines.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

using SharesByName = std::map<std::string, double>;

TEST(OwnLines, CountLibrariesAndBeginAtTheBenchmark) {
  const SourceFrame clean{"shop.clean", "shop.go", 9}, benchmark{"shop.BenchmarkClean", "shop_test.go", 5};
  // The frames above Go's benchmarks differ from process to process.
  const StackProfile profile{
      {{{{"runtime.memmove"}, {"strings.Join"}, clean, benchmark, {"testing.(*B).runN"}, {"testing.init.func2"}}, 2},
       {{clean, benchmark, {"testing.(*B).runN"}, {"testing.init.func9"}}, 1},
       {{{"runtime.scanobject"}, {"runtime.gcDrain"}}, 0.5},
       {{{"runtime.sweepone"}, {"runtime.bgsweep"}}, 0.5}}};
  const CodeShares shares = OwnLines().shares(profile, false);
  EXPECT_EQ(shares.lines, (SharesByName{{"shop.go:9;shop.clean", 0.75}, {";[garbage collector]", 0.25}}));
  EXPECT_EQ(shares.chains, (SharesByName{{"shop.BenchmarkClean;shop.clean;strings.Join_[l];runtime.memmove_[r]", 0.5},
                                         {"shop.BenchmarkClean;shop.clean", 0.25},
                                         {"[garbage collector]_[r]", 0.25}}));
}

TEST(OwnLines, LeaveOutAMainThatOnlyStartsTheTool) {
  const SourceFrame main{"main", "bench.cpp", 9}, tool{"benchmark::RunSpecifiedBenchmarks"};
  const StackProfile profile{{{{{"BM_Sum", "bench.cpp", 3}, tool, main}}, {{tool, main}}}};
  EXPECT_EQ(OwnLines().shares(profile, false).lines,
            (SharesByName{{"bench.cpp:3;BM_Sum", 0.5}, {";[outside your code]", 0.5}}));
}

TEST(OwnLines, HaveTheirNewNumbersInTheOldVersion) {
  OwnLines lines(ChangedLines("diff --git a/a.c b/a.c\n--- a/a.c\n+++ b/a.c\n@@ -2 +1,0 @@\n-gone();\n"));
  const StackProfile profile{{{{{"f", "a.c", 2}}}, {{{"f", "a.c", 7}}}}};
  EXPECT_EQ(lines.shares(profile, true).lines, (SharesByName{{"a.c:2 (removed);f", 0.5}, {"a.c:6;f", 0.5}}));
}

}  // namespace
}  // namespace harness
