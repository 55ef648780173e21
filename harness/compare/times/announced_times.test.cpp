// Compares the remaining time that a comparison shows with the time that it actually takes.
#include <gmock/gmock.h>

#include <limits>
#include <utility>
#include <vector>

#include "harness/compare/testing.h"

namespace harness {
namespace {

class AnnouncedTimes : public Sessions {
 protected:
  // Once the plan is printed, each estimate of the remaining time has to be right to within a factor of two, give or
  // take `slack_s`.
  void expect_accurate_estimates(const Request& request = {}, double slack_s = 0.01) {
    struct Announced : Listener {
      explicit Announced(const ScriptedLauncher& launcher) : clock(launcher) {}
      void say(const std::string& line) override { is_planned = is_planned || line.starts_with("Measuring"); }
      void show(double, double left_s, const std::string&) override {
        if (is_planned) all.emplace_back(clock.now(), left_s);
      }
      const ScriptedLauncher& clock;
      bool is_planned = false;
      std::vector<std::pair<Deadline, double>> all;
    } announced(launcher_);
    Tools tools{*store_, launcher_, announced};
    harness::compare(request, sides_of("suite", ""), tools);
    EXPECT_GT(announced.all.size(), 20u);
    for (const auto& [at, left_s] : announced.all) {
      const double actual_left_s = seconds_since(launcher_, at);
      EXPECT_LE(left_s, 2 * actual_left_s + slack_s) << actual_left_s << " s before the end";
      EXPECT_GE(2 * left_s + slack_s, actual_left_s) << actual_left_s << " s before the end";
    }
  }
};

// Three benchmarks have a bad first pair, so only they continue, and process start-up takes most of the
// remaining time.
TEST_F(AnnouncedTimes, IncludeStartupCostWhenFewBenchmarksRemain) {
  for (std::size_t i = 0; i < 10; ++i) {
    launcher_.benchmarks["b" + std::to_string(i)] = [i](std::size_t pair) {
      return scattered(1e-3, i % 4 == 0 && pair == 0 ? 1.06 : 1)(pair);
    };
  }
  launcher_.start_s = 20;
  expect_accurate_estimates();
}

TEST_F(AnnouncedTimes, AdaptToABusyMachineFromTheFirstPair) {
  for (int i = 0; i < 20; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1);
  launcher_.predicted_fraction = 0.3;
  expect_accurate_estimates();
}

TEST_F(AnnouncedTimes, IncludeTheConfirmation) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"b", scattered(1e-3, 1.2)}};
  expect_accurate_estimates();
}

TEST_F(AnnouncedTimes, EndWithTheTimeLimit) {
  for (int i = 0; i < 20; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1);
  Request request;
  request.measuring.time_limit_s = 100 * ScriptedLauncher::pair_s;
  expect_accurate_estimates(request, 7 * ScriptedLauncher::pair_s);  // it stops once more pairs can't decide anything
}

TEST_F(AnnouncedTimes, AreUnknownDuringInitialInstructionCounting) {
  for (const std::string name : {"a", "b", "c"}) {
    launcher_.benchmarks[name] = scattered(1e-3, 1);
    launcher_.instructions[name] = {500, 500};
  }
  struct : Listener {
    void show(double, double left, const std::string& now) override {
      if (now.starts_with("counting")) left_s.push_back(left);
    }
    std::vector<double> left_s;
  } listener;
  Tools tools{*store_, launcher_, listener};
  VersionPair sides = sides_of("suite", "");
  sides.policy.metrics = {Metric::time, Metric::instructions};
  harness::compare({}, sides, tools);
  for (Version* version : {&sides.base, &sides.head}) version->suites[0].kind = SuiteKind::command;
  sides.policy.metrics = {Metric::memory, Metric::instructions};
  harness::compare({}, sides, tools);
  EXPECT_THAT(listener.left_s,
              testing::AllOf(testing::SizeIs(6), testing::Each(std::numeric_limits<double>::infinity())));
}

}  // namespace
}  // namespace harness
