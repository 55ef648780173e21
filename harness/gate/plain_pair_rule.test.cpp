#include "harness/gate/plain_pair_rule.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>
#include <vector>

namespace gate {
namespace {

struct PlainPairOutcome {
  double pairs = 0, first_is_slower = 0, other_is_slower = 0;  // means over all gates
};

// Simulates suites of twenty benchmarks, in which plain runs of the first `changed` ones take `factor` times as long.
PlainPairOutcome simulate_plain_pairs(double noise, double factor, std::size_t changed) {
  constexpr std::size_t gates = 400, benchmarks = 20;
  std::mt19937 random(3);  // NOLINT(bugprone-random-generator-seed): the test has to be repeatable
  std::normal_distribution<double> draw(0, noise);
  PlainPairOutcome outcome;
  for (std::size_t gate = 0; gate < gates; ++gate) {
    std::vector<std::vector<double>> differences(benchmarks);
    std::vector<PlainPairCall> calls(benchmarks, PlainPairCall::need_more);
    std::vector<double> deviations;
    while (std::ranges::count(calls, PlainPairCall::need_more) > 0) {
      outcome.pairs += 1.0 / gates;
      for (std::size_t i = 0; i < benchmarks; ++i) {
        if (calls[i] != PlainPairCall::need_more) continue;
        deviations.push_back(differences[i].emplace_back(draw(random) + (i < changed ? std::log(factor) : 0)));
      }
      for (std::size_t i = 0; i < benchmarks; ++i)
        calls[i] = judge_plain_pairs({differences[i], 0, 0.05, true, 15, noise_of_plain_pairs(deviations)});
    }
    outcome.first_is_slower += double(calls[0] == PlainPairCall::show_slowdown) / gates;
    outcome.other_is_slower +=
        double(std::count(calls.begin() + 1, calls.end(), PlainPairCall::show_slowdown) > 0) / gates;
  }
  return outcome;
}

TEST(PlainPairRule, ANoisyMachineSeldomMakesPlainPairsReplaceTheShortOnes) {
  EXPECT_LT(simulate_plain_pairs(0.25, 1, 0).other_is_slower, 0.12);
}

TEST(PlainPairRule, FindsSlowdownsThatStandOutFromTheNoise) {
  EXPECT_GT(simulate_plain_pairs(0.03, 1.25, 1).first_is_slower, 0.98);
  EXPECT_GT(simulate_plain_pairs(0.25, 2, 1).first_is_slower, 0.85);
  EXPECT_GT(simulate_plain_pairs(0.03, 1.25, 20).first_is_slower, 0.98);
}

TEST(PlainPairRule, OneSpeedUpIsNoNoise) { EXPECT_EQ(noise_of_plain_pairs(std::vector{-0.7, 0.3, 0.01}), 0); }

}  // namespace
}  // namespace gate
