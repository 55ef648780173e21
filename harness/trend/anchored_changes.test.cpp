#include "harness/trend/anchored_changes.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>

namespace trend {
namespace {

constexpr double point_error = 0.006;

struct RatioHistory {
  std::vector<double> values;
  harness::AnchoredLine line;
};

RatioHistory ratio_history(std::size_t points, double rise_per_point, std::mt19937_64& random) {
  RatioHistory made;
  std::normal_distribution<double> noise(0, point_error);
  for (std::size_t i = 0; i < points; ++i) {
    made.values.push_back(std::exp(rise_per_point * double(i) + noise(random)));
    made.line.points.emplace_back(harness::AnchoredPoint{2 * point_error, 2 * point_error});
  }
  return made;
}

TEST(AnchoredChanges, CommitsThatEachAddOnePerCentAreADriftByTheTenth) {
  std::mt19937_64 random(1);
  constexpr int histories = 200;
  double bias = 0, mean_squared_error = 0;
  for (int i = 0; i < histories; ++i) {
    const auto [values, line] = ratio_history(11, 0.01, random);
    const std::vector<Change> found = find_anchored_changes(values, line);
    ASSERT_EQ(found.size(), 1u);
    EXPECT_EQ(found[0].kind, Class::drift);
    bias += (found[0].change - 0.1) / histories;
    mean_squared_error += std::pow(found[0].change - 0.1, 2) / histories;
  }
  // A drift's size is the ratio of two points, so it has both their errors. The bounds are three standard errors wide.
  const double error = std::sqrt(2) * point_error;
  EXPECT_NEAR(bias, 0, 3 * error / std::sqrt(histories));
  EXPECT_LT(std::sqrt(mean_squared_error), error * (1 + 3 / std::sqrt(2 * histories)));
}

TEST(AnchoredChanges, NoiseIsNoChange) {
  std::mt19937_64 random(2);
  int alarms = 0;
  for (std::size_t i = 0; i < 600; ++i) {
    const auto [values, line] = ratio_history(6 + i % 15, 0, random);
    for (const Change& c : find_anchored_changes(values, line))
      alarms += c.kind == Class::step || c.kind == Class::drift;
  }
  EXPECT_LE(alarms, 6);
}

TEST(AnchoredChanges, RepeatedValuesAreNoEvidenceOfADrift) {
  std::mt19937_64 random(4);
  auto [values, line] = ratio_history(20, 0, random);
  for (std::size_t i = 0; i < values.size(); ++i) values[i] = std::pow(0.985, std::floor(double(i) / 5));
  for (const Change& c : find_anchored_changes(values, line)) EXPECT_NE(c.kind, Class::drift);
}

// Each of 200 commits touches one of 50 benchmarks, and every 25th touches all. The others repeat their levels.
TEST(AnchoredChanges, AreOnlyThePlantedOnesIfMostPointsAreRepeated) {
  constexpr std::size_t histories = 20, benchmarks = 50, commits = 200, planted = 5;
  std::mt19937_64 random(5);
  std::normal_distribution<double> noise(0, point_error);
  std::size_t false_steps = 0;
  for (std::size_t series = 0; series < histories * benchmarks; ++series) {
    auto [values, line] = ratio_history(commits, 0, random);
    const std::size_t step = series % benchmarks < planted ? 10 + random() % (commits - 20) : commits;
    for (std::size_t i = 1; i < commits; ++i) {
      const bool is_measured = i == step || i % 25 == 0 || random() % benchmarks == 0;
      values[i] = is_measured ? (i >= step ? 1.1 : 1) * std::exp(noise(random)) : values[i - 1];
    }
    if (step < commits && series % 2 == 0) line.steps.push_back({step, std::log(values[step] / values[step - 1])});
    std::size_t found = 0;
    for (const Change& c : find_anchored_changes(values, line)) {
      if (c.kind == Class::step || c.kind == Class::drift) ++(c.position == step ? found : false_steps);
    }
    EXPECT_EQ(found, step < commits ? 1U : 0U) << series;
  }
  EXPECT_LE(false_steps, histories);
}

TEST(AnchoredChanges, AConfirmedStepIsReportedOnceHoweverFewPointsFollow) {
  std::mt19937_64 random(3);
  for (std::size_t points = 2; points < 20; ++points) {
    auto [values, line] = ratio_history(points, 0, random);
    const std::size_t position = std::min<std::size_t>(points - 1, 7);
    for (std::size_t i = position; i < points; ++i) values[i] *= 1.1;
    values[position - 1] = 1;
    values[position] = 1.1;
    line.steps.push_back({position, std::log(1.09)});
    const std::vector<Change> found = find_anchored_changes(values, line);
    ASSERT_EQ(found.size(), 1u) << points;
    EXPECT_EQ(found[0].position, position);
    EXPECT_NEAR(std::exp(found[0].change), 1.09, 1e-9) << "the size is the confirmed one";
    EXPECT_NEAR(found[0].after / found[0].before, 1.1, 1e-9) << "the levels are those of the drawn points";
  }
}

}  // namespace
}  // namespace trend
