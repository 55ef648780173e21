#include "harness/discovery/benchmark_programs.h"

#include <gtest/gtest.h>

#include "harness/languages/cpp/init/make_targets.h"

namespace setup {
namespace {

TEST(Programs, ABenchmarkIsRecognisedByItsName) {
  for (const char* name : {"bench", "build/bench_parse", "parse-bench", "src/parseBenchmark", "benchmarks", "test_perf",
                           "microbench", "benchmark-set"})
    EXPECT_TRUE(has_benchmark_name(name)) << name;
  for (const char* name : {"perfect", "test", "bench/shape", "superfast", "imperfect"})
    EXPECT_FALSE(has_benchmark_name(name)) << name;
}

TEST(Programs, AProgramWithoutAFrameworkIsTimedAsAWhole) {
  EXPECT_EQ(kind_of("/bin/true"), harness::SuiteKind::command);
  EXPECT_EQ(kind_of("/proc/self/exe"), harness::SuiteKind::benchmark) << "these tests know Google Benchmark's options";
  EXPECT_EQ(kind_of("isn't/there/yet"), harness::SuiteKind::benchmark);
}

// `make bench` runs the programs that it depends on, so init builds those programs instead.
TEST(MakeTargets, ProgramsAreChosenOverTargetsThatRunThem) {
  const std::string database =
      "# Files\n\nall: prog bench_parse\n\nbench: bench_parse bench_write\n\nbench_parse: bench_parse.o\n"
      "\tc++ -o $@\n\nbench_write: bench_write.o\nbench_parse.o: bench_parse.cpp\n"
      "# Not a target:\nbench_parse.cpp:\n\n.PHONY: all bench\nBENCH = x: y\n";
  EXPECT_EQ(benchmark_targets_in(database), (std::vector<std::string>{"bench_parse", "bench_write"}));
}

TEST(MakeTargets, DependentTargetsAreSkippedUnlessTheyCreateAFile) {
  const std::string database =
      "benchmark: bin/benchmark\n\nrun_benchmarks: benchmark\n\t./bin/benchmark\n\n"
      "bin/benchmark: benchmark/parse.cpp libparse.so\n\tc++ -o $(BUILD)\n\n"
      "bench_all: bench_part\n\tcat bench_part > $@\n\nbench_part: part.o\n";
  EXPECT_EQ(benchmark_targets_in(database), (std::vector<std::string>{"bench_all", "bench_part", "bin/benchmark"}));
}

TEST(MakeTargets, ARuleMayHaveSeveralTargets) {
  const std::string makefile =
      "# check: not yet\nX := check\nY = check: z\nall: test\n\techo check:\nquick test: words\n\t./words\n";
  EXPECT_TRUE(has_target(makefile, "test"));
  EXPECT_FALSE(has_target(makefile, "check"));
}

}  // namespace
}  // namespace setup
