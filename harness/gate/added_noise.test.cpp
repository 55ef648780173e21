#include "harness/gate/added_noise.h"

#include <gtest/gtest.h>

#include <random>

namespace gate {
namespace {

// Returns how many of 300 comparisons get the warning. In each of their rows, a run is disturbed with these chances.
int comparisons_with_warning(std::size_t rows, std::size_t pairs, double base_chance, double head_chance) {
  std::mt19937 random(1);
  const auto run = [&](double chance) { return std::bernoulli_distribution(chance)(random) ? 1.4 : 1.0; };
  int warned = 0;
  for (int comparison = 0; comparison < 300; ++comparison) {
    bool has_warning = false;
    for (std::size_t row = 0; row < rows; ++row) {
      Contrast contrast;
      for (std::size_t pair = 0; pair < pairs; ++pair) {
        contrast.base.push_back(run(base_chance));
        contrast.head.push_back(run(head_chance));
      }
      has_warning |= !added_noise(contrast, {}, rows).empty();
    }
    warned += has_warning ? 1 : 0;
  }
  return warned;
}

TEST(AddedNoise, ABusyMachineSeldomCausesTheWarning) {
  for (const std::size_t pairs : {12, 24, 40}) {
    for (const std::size_t rows : {1, 30}) EXPECT_LE(comparisons_with_warning(rows, pairs, 0.12, 0.12), 3) << pairs;
  }
}

TEST(AddedNoise, ASecondSpeedIsFound) { EXPECT_GE(comparisons_with_warning(1, 40, 0, 0.3), 285); }

}  // namespace
}  // namespace gate
