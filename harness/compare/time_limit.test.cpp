#include "harness/compare/time_limit.h"

#include <gtest/gtest.h>

#include <limits>
#include <tuple>

#include "harness/compare/testing.h"

namespace harness {
namespace {

std::tuple<double, double> usual_and_longest(const TimeForPairs& time) { return {time.usual_s, time.longest_s}; }

TEST(TimeLimit, GivesAPlanWhatItNeeds) {
  const ScriptedLauncher launcher;
  const TimeLimit limit({}, launcher);
  EXPECT_EQ(limit.left_s(), 300);
  EXPECT_EQ(usual_and_longest(limit.for_pairs(35, 60)), std::tuple(300, 300)) << "a small plan has five minutes";
  EXPECT_EQ(usual_and_longest(limit.for_pairs(35, 200)), std::tuple(300, 425))
      << "or three quarters of them, and all new pairs";
  EXPECT_DOUBLE_EQ(limit.for_pairs(210, 0).usual_s, 600) << "half of the time for looks is for the first one";
  EXPECT_EQ(usual_and_longest(limit.for_pairs(300, 900)), std::tuple(300 / 0.35, 900)) << "nobody waits longer unasked";
  EXPECT_DOUBLE_EQ(limit.for_pairs(400, 900).planned_s, 900);
  EXPECT_DOUBLE_EQ(limit.for_pairs(400, 900).longest_s, 800 / 0.7)
      << "but a busy machine's first look comes to its end";
  EXPECT_DOUBLE_EQ(limit.for_pairs(700, 0).planned_s, 1000) << "as a long one does";
  EXPECT_EQ(limit.for_pairs(9000, 0).longest_s, 1800) << "if a CI job has the time";
}

TEST(TimeLimit, GivesTrialsHalfTheLimitButAtLeast15Seconds) {
  EXPECT_EQ(TimeLimit::for_impact_trials_s(10), 15);
  EXPECT_EQ(TimeLimit::for_impact_trials_s(600), 300);
  EXPECT_EQ(TimeLimit::for_impact_trials_s({}), std::numeric_limits<double>::infinity());
}

TEST(TimeLimit, IncludesTheTrialsButKeepsHalfForMeasuring) {
  EXPECT_EQ(TimeLimit::after_entering_s(90, 0.01), 90);
  EXPECT_EQ(TimeLimit::after_entering_s(90, 30), 60);
  EXPECT_EQ(TimeLimit::after_entering_s(10, 15), 5);
  EXPECT_EQ(TimeLimit::after_entering_s({}, 30), std::nullopt);
}

TEST(TimeLimit, KeepsAnExplicitLimit) {
  ScriptedLauncher launcher;
  launcher.benchmarks = {{"a", [](std::size_t) { return std::pair(1.0, 1.0); }}};
  const TimeLimit limit(100, launcher);
  EXPECT_EQ(limit.for_calibration_s(), 40);
  launcher.pass(30);
  EXPECT_EQ(usual_and_longest(limit.for_pairs(1000, 1000)), std::tuple(70, 70));
  launcher.pass(80);
  EXPECT_EQ(limit.left_s(), 0);
}

}  // namespace
}  // namespace harness
