// Tests where a session spends its time: few pairs for clear benchmarks, and more for doubts.
#include <gmock/gmock.h>

#include <algorithm>
#include <string>

#include "harness/compare/testing.h"
#include "harness/pairing/benchmark_function.h"

namespace harness {
namespace {

class Sweeps : public Sessions {
 protected:
  Sweeps() {
    launcher_.takes_s = 0.2;
    sides_.policy.fail_on = {Shown::slower, Shown::failed};
    for (Version* version : {&sides_.base, &sides_.head}) version->suites[0].long_run_s = SuiteSpec().long_run_s;
  }
  // Adds benchmarks of two functions.
  void add_benchmarks(int count) {
    for (int i = 0; i < count; ++i)
      launcher_.benchmarks[(i % 2 == 0 ? "suite/even/" : "suite/odd/") + std::to_string(i)] = scattered(1e-3, 1);
  }
  ComparisonResult run_gate(const Request& request = {.kind = SessionKind::gate}) {
    launcher_.plain_pairs.clear();
    return compare(request, sides_);
  }
  VersionPair sides_ = sides_of("suite", "");
};

TEST_F(Sweeps, FourPairsEndABenchmarkOnlyIfTheyAgree) {
  launcher_.benchmarks = {{"clear", scattered(1e-3, 1.01)},
                          {"near", scattered(1e-3, 1.03)},
                          {"outlier", [](std::size_t pair) { return scattered(1e-3, pair == 1 ? 0.94 : 1)(pair); }}};
  const ComparisonResult result = run_gate();
  EXPECT_EQ(verdict(result, "clear").verdict, "same");
  EXPECT_EQ(verdict(result, "clear").pairs, 4);
  EXPECT_EQ(verdict(result, "clear").error, 1.0 / 16);
  EXPECT_GE(verdict(result, "near").pairs, 8);
  EXPECT_GE(verdict(result, "outlier").pairs, 8);
  EXPECT_EQ(verdict(run_gate({.precision = 0.05}), "clear").pairs, 8);
  EXPECT_EQ(verdict(run_gate({.is_thorough = true}), "clear").pairs, 8);
}

TEST_F(Sweeps, OneOutlierLeavesNoDoubtEvenIfPairsAreExpensive) {
  launcher_.takes_s = 0.6;
  for (const std::string name : {"a", "b", "c", "d"})
    launcher_.benchmarks[name] = [](std::size_t pair) { return scattered(1e-3, pair == 1 ? 0.87 : 1)(pair); };
  for (const Verdict& row : run_gate().verdicts) EXPECT_EQ(row.verdict, "same") << row.note.text();
}

TEST_F(Sweeps, EachBenchmarkGetsALongPairHoweverManyThereAre) {
  add_benchmarks(41);
  EXPECT_THAT(run_gate().coverage_notes, testing::IsEmpty());
  EXPECT_EQ(launcher_.plain_pairs.size(), 41u);
}

TEST_F(Sweeps, ASpikeOrAChangeEarnsALongPair) {
  add_benchmarks(41);
  launcher_.benchmarks["suite/even/0"] = [](std::size_t pair) { return scattered(1e-3, pair == 2 ? 2 : 1)(pair); };
  launcher_.benchmarks["suite/odd/1"] = scattered(1e-3, 0.5);
  for (const char* name : {"suite/even/0", "suite/odd/1"}) launcher_.plain[name] = scattered(1e-3, 1.3);
  const ComparisonResult result = run_gate();
  for (const char* name : {"suite/even/0", "suite/odd/1"}) EXPECT_EQ(verdict(result, name).verdict, "slower") << name;
}

TEST_F(Sweeps, ARareCostIsSoughtInAllBenchmarksOfItsFunction) {
  add_benchmarks(41);
  for (int i = 1; i < 41; i += 2) launcher_.plain["suite/odd/" + std::to_string(i)] = scattered(1e-3, 3);
  const ComparisonResult result = run_gate();
  EXPECT_EQ(std::ranges::count_if(result.verdicts, [](auto& v) { return v.verdict == VerdictKind::slower; }), 20);
}

TEST_F(Sweeps, AFewMoreSecondsSettleANoisyBenchmark) {
  for (const char* name : {"a", "b", "c", "d"}) launcher_.benchmarks[name] = scattered(1e-3, 1.01, 0.07);
  for (const char* name : {"a", "b", "c", "d"}) launcher_.plain[name] = scattered(1e-3, 1);
  const ComparisonResult result = run_gate();
  for (const Verdict& v : result.verdicts) EXPECT_EQ(v.verdict, "same");
}

TEST_F(Sweeps, ManyDoubtsGetTheirSecondsToo) {
  launcher_.takes_s = 0.1;
  for (int i = 0; i < 80; ++i) launcher_.benchmarks["suite/noisy/" + std::to_string(i)] = scattered(1e-3, 1.01, 0.07);
  for (const auto& [name, times] : launcher_.benchmarks) launcher_.plain[name] = scattered(1e-3, 1);
  const ComparisonResult result = run_gate();
  for (const Verdict& v : result.verdicts) EXPECT_EQ(v.verdict, "same");
}

TEST_F(Sweeps, ManyPairsDoNotExplainAwayASlowMinorityOfProcesses) {
  launcher_.takes_s = 0.01;
  launcher_.benchmarks["a"] = [](std::size_t pair) { return scattered(1e-3, pair % 6 == 1 ? 2 : 1)(pair); };
  launcher_.plain["a"] = scattered(1e-3, 1);
  EXPECT_EQ(verdict(run_gate(), "a").verdict, "slower");
}

TEST_F(Sweeps, NoTimeGoesToASpeedUpThatIsTooCloseToTheTolerance) {
  launcher_.takes_s = 0.1;
  launcher_.benchmarks["a"] = [](std::size_t pair) { return scattered(1e-3, pair % 2 == 0 ? 0.93 : 0.976)(pair); };
  EXPECT_EQ(verdict(run_gate(), "a").pairs, 8);
}

TEST_F(Sweeps, ABenchmarkThatCannotBeSlowerIsNoDoubtInTheHeadline) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 0.96, 0.04)}, {"b", scattered(1e-3, 1)}};
  launcher_.plain["a"] = scattered(1e-3, 0.97);
  const ComparisonResult result = run_gate();
  EXPECT_EQ(verdict(result, "a").verdict, "unsure");
  EXPECT_EQ(result.session.conclusion.headline, "Gate passed: none of 2 benchmarks is slower");
}

TEST_F(Sweeps, ANeighbourCanNeitherFailABenchmarkNorHideItsSlowdown) {
  launcher_.start_s = 2;
  for (const char name : std::string("abcdefghij")) launcher_.benchmarks[{name}] = scattered(1e-3, 1);
  launcher_.benchmarks["b"] = scattered(1e-3, 2);
  launcher_.factors_in_group = {{"a", 1.07}, {"b", 0.5}};
  const ComparisonResult result = run_gate();
  EXPECT_NE(verdict(result, "a").verdict, "slower");
  EXPECT_EQ(verdict(result, "b").verdict, "slower");
}

TEST_F(Sweeps, ASlowdownThatNeedsANeighbourCounts) {
  launcher_.start_s = 2;
  for (const char name : std::string("abc")) launcher_.benchmarks[{name}] = scattered(1e-3, 1);
  launcher_.factors_in_group = {{"a", 2}, {"b", 2}};
  const ComparisonResult result = run_gate();
  for (const char* name : {"a", "b"}) EXPECT_EQ(verdict(result, name).verdict, "slower") << name;
  EXPECT_EQ(verdict(result, "c").verdict, "same");
}

TEST(BenchmarkFunction, IgnoresOnlyWhatIsClearlyAParameter) {
  const auto are_one_function = [](SuiteKind kind, const char* first, const char* second) {
    Arm arm;
    arm.suite.kind = kind;
    Task a, b;
    a.base_arm = b.base_arm = &arm;
    a.base.suite_name = first, b.base.suite_name = second;
    return benchmark_function(a) == benchmark_function(b);
  };
  EXPECT_TRUE(are_one_function(SuiteKind::benchmark, "BM_a/8/threads:2", "BM_a/64/threads:4"));
  EXPECT_TRUE(are_one_function(SuiteKind::benchmark, "core/dot/f32/n=8", "core/dot/f32/n=64"));
  EXPECT_FALSE(are_one_function(SuiteKind::benchmark, "BenchmarkFixture/read", "BenchmarkFixture/write"));
  EXPECT_TRUE(are_one_function(SuiteKind::go, "BenchmarkTrim/short", "BenchmarkTrim/long"));
  EXPECT_FALSE(are_one_function(SuiteKind::go, "shop/a.BenchmarkTrim", "shop/b.BenchmarkTrim"));
  EXPECT_TRUE(are_one_function(SuiteKind::pytest, "a/b.py::test_c[x/y]", "a/b.py::test_c[z]"));
  EXPECT_FALSE(are_one_function(SuiteKind::vitest, "src/a.js > parse n=1", "src/a.js > dump n=1"));
}

}  // namespace
}  // namespace harness
