#include "harness/stats/small_sample_intervals.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>
#include <vector>

namespace stats {
namespace {

TEST(SmallSampleInterval, MatchesStudentsTable) {
  EXPECT_NEAR(student_quantile_above(1, 0.025), 12.706, 0.001);
  EXPECT_NEAR(student_quantile_above(2, 0.025), 4.303, 0.001);
  EXPECT_NEAR(student_quantile_above(3, 0.025), 3.182, 0.001);
  EXPECT_NEAR(student_quantile_above(4, 0.025), 2.776, 0.001);
  EXPECT_NEAR(student_quantile_above(7, 0.005), 3.499, 0.001);
  EXPECT_NEAR(student_quantile_above(30, 0.05), 1.697, 0.001);
}

TEST(SmallSampleInterval, IsNarrowIfTheLaunchesAgree) {
  const auto close = level_interval(std::vector<double>{1.000, 1.001, 1.002}, 0.95);
  ASSERT_TRUE(close);
  EXPECT_GT(close->lo, 0.997);
  EXPECT_LT(close->hi, 1.005);
  const auto apart = level_interval(std::vector<double>{1.0, 1.1, 1.2}, 0.95);
  EXPECT_LT(apart->lo, 0.9);
  EXPECT_GT(apart->lo, 0) << "a time is positive";
  EXPECT_FALSE(level_interval(std::vector<double>{1}, 0.95));
  EXPECT_LT(level_interval(std::vector<double>{0, 0, 1}, 0.95)->lo, 0) << "zero has no logarithm";
}

TEST(SmallSampleInterval, IsAPointForEqualValues) {
  const auto pieces = level_interval(std::vector<double>{50, 50}, 0.95);
  EXPECT_EQ(pieces->lo, 50) << "a target of at least 50 is met";
  EXPECT_EQ(pieces->hi, 50);
}

TEST(SmallSampleInterval, UsesOrderStatisticsFromSixValues) {
  const std::vector<double> six = {6, 1, 5, 2, 4, 3};
  EXPECT_EQ(level_interval(six, 0.95)->lo, 1);
  EXPECT_EQ(level_interval(six, 0.95)->hi, 6);
}

// Checks the coverage that the header states. Launches are added until their interval is narrow enough.
TEST(SmallSampleInterval, HasTheStatedCoverage) {
  std::mt19937_64 random(1);
  for (const double spread : {0.002, 0.01, 0.04}) {
    for (const double slowed : {0.0, 0.1}) {
      constexpr int runs = 1000;
      int covered = 0;
      for (int run = 0; run < runs; ++run) {
        std::vector<double> launches;
        std::optional<MedianInterval> interval;
        while (launches.size() < 6) {
          const bool is_slowed = std::uniform_real_distribution<>(0, 1)(random) < slowed;
          launches.push_back(std::exp(std::normal_distribution<>(is_slowed ? 5 * spread : 0, spread)(random)));
          interval = level_interval(launches, 0.95);
          if (launches.size() >= 3 && interval->hi - interval->lo < 0.1) break;
        }
        covered += interval->lo <= 1 && interval->hi >= 1;
      }
      EXPECT_GE(covered, 0.915 * runs) << spread << " " << slowed;
    }
  }
}

TEST(SmallSampleInterval, DetectsAShiftLargerThanTheNoise) {
  const std::vector<double> before = {1.00, 1.01, 0.99}, after = {1.10, 1.11, 1.09}, one = {1.1};
  const Interval shift = level_shift(before, after, 0.025);
  EXPECT_NEAR(shift.estimate, 0.1, 1e-9);
  EXPECT_NEAR(shift.hi - shift.estimate, 2.776 * 0.01 * std::sqrt(2 / 3.0), 1e-4);
  EXPECT_LT(level_shift(before, before, 0.025).lo, 0);
  EXPECT_TRUE(std::isfinite(level_shift(before, one, 0.025).lo));
  EXPECT_TRUE(std::isinf(level_shift(one, one, 0.025).lo)) << "nothing tells their noise";
}

}  // namespace
}  // namespace stats
