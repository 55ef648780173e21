#include "harness/optimise/gain_detection.h"

#include <gtest/gtest.h>

#include <cmath>
#include <random>
#include <vector>

#include "harness/optimise/false_discovery.h"

namespace referee {
namespace {

using gate::Call;

std::vector<double> random_differences(std::mt19937_64& random, double change, double spread, std::size_t pairs) {
  std::normal_distribution<> noise(change, spread);
  std::vector<double> out(pairs);
  for (double& x : out) x = noise(random);
  return out;
}

// Judges after every pair, as the engine does.
gate::Judgement judge_sequentially(const std::vector<double>& all, const GainTestSettings& settings) {
  for (std::size_t n = 1; n < all.size(); ++n) {
    const gate::Judgement j = judge(std::span(all).first(n), settings, false);
    if (j.call != Call::open) return j;
  }
  return judge(all, settings, true);
}

TEST(Gain, RejectsAfterSixSlowerPairs) {
  const std::vector<double> slower(6, 0.02);
  EXPECT_EQ(judge(std::span(slower).first(5), {}, false).call, Call::open);
  const gate::Judgement j = judge(slower, {}, false);
  EXPECT_EQ(j.call, Call::suspect);
  EXPECT_GT(j.lo, 0);
}

TEST(Gain, AcceptsASignificantGain) {
  std::mt19937_64 random(3);
  const gate::Judgement j = judge_sequentially(random_differences(random, -0.02, 0.004, 128), {.error = 0.001});
  EXPECT_EQ(j.call, Call::faster);
  EXPECT_LT(j.hi, 0);
  EXPECT_NEAR(j.estimate, -0.02, 0.004);
}

TEST(Gain, RejectsAGainBelowTheMinimum) {
  std::mt19937_64 random(3);
  EXPECT_EQ(judge_sequentially(random_differences(random, -0.002, 0.001, 128), {.least = 0.005}).call, Call::same);
  EXPECT_EQ(judge_sequentially(random_differences(random, -0.002, 0.001, 128), {.least = 0.001}).call, Call::faster);
}

TEST(Gain, StaysOpenUntilTimeIsUp) {
  std::mt19937_64 random(3);
  const std::vector<double> noisy = random_differences(random, -0.003, 0.05, 40);
  EXPECT_EQ(judge(noisy, {}, false).call, Call::open);
  EXPECT_EQ(judge(noisy, {}, true).call, Call::unsure);
}

// Testing after every pair must not raise the error rate above the allowed one.
TEST(Gain, KeepsItsErrorRateWhenTestedAfterEveryPair) {
  std::mt19937_64 random(11);
  int false_positives = 0;
  constexpr int trials = 2000;
  for (int i = 0; i < trials; ++i)
    false_positives +=
        judge_sequentially(random_differences(random, 0, 0.01, 60), {.least = 0.05, .error = 0.05, .most_pairs = 60})
            .call == Call::faster;
  EXPECT_LE(false_positives, trials * 0.05 + 3 * std::sqrt(trials * 0.05));
}

TEST(SignificanceLevels, AddUpToTheFalseDiscoveryRate) {
  double sum = 0;
  for (std::size_t i = 0; i < 1'000'000; ++i) sum += significance_level_for(i, 0);
  EXPECT_LE(sum, max_false_discovery_rate);
  EXPECT_GT(sum, 0.99 * max_false_discovery_rate);
  EXPECT_GT(significance_level_for(100, 10), significance_level_for(100, 0));
  EXPECT_LE(significance_level_for(0, 1000), 0.01);
}

}  // namespace
}  // namespace referee
