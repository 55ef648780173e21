#include <gtest/gtest.h>

#include <random>

#include "harness/trend/changes.h"

namespace trend {
namespace {

// The levels alternate between 100 and 100 times `factor`.
std::vector<double> alternating_levels(const std::vector<std::size_t>& lengths, double factor, double noise) {
  std::mt19937 random(1);
  std::uniform_real_distribution<double> error(-1.7 * noise, 1.7 * noise);
  std::vector<double> values;
  for (std::size_t level = 0; level < lengths.size(); ++level) {
    for (std::size_t i = 0; i < lengths[level]; ++i)
      values.push_back((level % 2 == 0 ? 100 : 100 * factor) * (1 + error(random)));
  }
  return values;
}

std::vector<std::size_t> positions_of_steps(const std::vector<double>& values) {
  std::vector<std::size_t> positions;
  for (const Change& change : find_changes(values)) {
    if (change.kind == Class::step) positions.push_back(change.position);
  }
  return positions;
}

TEST(PlainLevels, AreFoundIfASlowdownReturns) {
  using Sizes = std::vector<std::size_t>;
  for (const auto& [factor, noise] : {std::pair{2.0, 0.004}, {1.3, 0.004}, {1.3, 0.02}, {1.15, 0.01}}) {
    EXPECT_EQ(positions_of_steps(alternating_levels({15, 10, 15, 4}, factor, noise)), (Sizes{15, 25, 40})) << factor;
  }
  EXPECT_EQ(positions_of_steps(alternating_levels({30, 6, 20, 5}, 1.3, 0.004)), (Sizes{30, 36, 56}));
}

TEST(PlainLevels, AreNotFoundInNoiseThatOftenJumpsBetweenTwoModes) {
  EXPECT_TRUE(positions_of_steps(alternating_levels({6, 1, 7, 5, 2, 2, 6, 3, 5, 1, 1, 6, 4, 2}, 1.3, 0.004)).empty());
}

}  // namespace
}  // namespace trend
