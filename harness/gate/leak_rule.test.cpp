#include "harness/gate/leak_rule.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <random>
#include <vector>

namespace gate {
namespace {

using HeapModel = std::function<double(double operations)>;
constexpr double simulated_calls_per_s = 1e5;

LeakJudgement follow_heaps(
    const HeapModel& head, const HeapModel& base = [](double) { return 0.0; }) {
  std::vector<LeakRun> runs;
  do {
    const double calls = simulated_calls_per_s * leak_run_seconds.at(runs.size());
    runs.push_back({{{base(calls), calls, 1000}, {head(calls), calls, 1000}}});
  } while (judge_leak(runs, 0.05).call == LeakCall::open || needs_second_run(runs));
  return judge_leak(runs, 0.05);
}

TEST(LeakRule, ASetupOrACacheHidesNoLeak) {
  const LeakJudgement found = follow_heaps([](double n) { return 1e8 + 64 * n; }, [](double) { return 1e8; });
  EXPECT_EQ(found.call, LeakCall::leak);
  EXPECT_DOUBLE_EQ(found.head, 64);
  EXPECT_EQ(follow_heaps([](double n) { return 1000 * std::min(n, 4e4) + 8 * n; }).call, LeakCall::leak);
}

TEST(LeakRule, TheBasesOneTimeCostHidesNoLeak) {
  EXPECT_EQ(follow_heaps([](double n) { return 8 * n; }, [](double) { return 1e7; }).call, LeakCall::leak);
}

TEST(LeakRule, AOneTimeCostIsNotSpreadOverTheCalls) {
  for (const double once : {900.0, 1e7}) {
    const HeapModel both = [&](double) { return once; };
    EXPECT_EQ(follow_heaps(both, both).base, 0);
    EXPECT_EQ(follow_heaps(both, both).head, 0);
  }
}

TEST(LeakRule, AnArrayThatDoublesIsALeak) {
  for (int size = 8; size < 16; ++size)
    EXPECT_EQ(follow_heaps([&](double n) { return std::exp2(std::ceil(std::log2(size * n))); }).call, LeakCall::leak);
}

TEST(LeakRule, ACacheThatFillsWithinFiveSecondsIsNone) {
  for (const double seconds : {0.01, 1.0, 4.9})
    EXPECT_EQ(follow_heaps([&](double n) { return 64 * std::min(n, seconds * simulated_calls_per_s); }).call,
              LeakCall::none);
}

TEST(LeakRule, AQuickLeakNeedsOnlyTwoRuns) {
  std::vector<LeakRun> runs = {{{{0, 100}, {3e8, 100}}}, {{{0, 200}, {6e8, 200}}}};
  EXPECT_EQ(judge_leak(runs, 0.05).call, LeakCall::leak);
  runs[1][1].bytes = 3.01e8;
  EXPECT_EQ(judge_leak(runs, 0.05).call, LeakCall::open);
}

TEST(LeakRule, OnlyMoreThanTheBaseCounts) {
  const HeapModel base = [](double n) { return 64 * n; };
  EXPECT_EQ(follow_heaps(base, base).call, LeakCall::none);
  EXPECT_EQ(follow_heaps([](double n) { return 80 * n; }, base).call, LeakCall::leak);
}

TEST(LeakRule, ABufferThatFillsAndEmptiesSeldomLooksLikeOne) {
  std::mt19937 random(1);
  const HeapModel level = [&](double) { return double(random() % 10'000'000); };
  int alarms = 0;
  for (int i = 0; i < 10'000; ++i) alarms += follow_heaps(level, level).call == LeakCall::leak ? 1 : 0;
  EXPECT_LE(alarms, 30);
}

}  // namespace
}  // namespace gate
