#include "harness/gate/rule.h"

#include <gtest/gtest.h>

#include <cmath>
#include <functional>
#include <random>
#include <vector>

#include "harness/gate/settle.h"

namespace gate {
namespace {

struct RuleOutcome {
  Call call = Call::unsure;  // `suspect` and `faster` only if they were confirmed
  std::size_t pairs = 0, fresh_pairs = 0;
  std::vector<Phase> phases;
};

Judged judged_by(const std::vector<double>& differences) {
  const double tolerance = std::log(1.05);
  return {differences.empty() ? Judgement() : judge(differences, tolerance, false), differences, tolerance};
}

// Follows the rule for a session with one benchmark, whose pairs come from `draw`.
RuleOutcome follow_rule(const std::function<double()>& draw) {
  RuleOutcome outcome;
  std::vector<double> counted, fresh;
  for (std::size_t suspects = 0;;) {
    const Judged judged = judged_by(counted);
    const Observations seen{.judged = judged, .pairs = counted.size(), .fresh = fresh, .suspects = suspects};
    const Step step = next_step(seen);
    outcome.phases.push_back(step.phase);
    if (step.phase == Phase::done) {
      outcome.pairs = counted.size();
      outcome.fresh_pairs = fresh.size();
      if (const auto early = early_confirmation(seen)) {
        outcome.call = early->estimate > 0 ? Call::suspect : Call::faster;
      } else {
        const auto is_confirmed = [&] {
          const Confirmation c = confirm(fresh, judged.judgement.call == Call::suspect);
          return confirmed(c, c.p, judged.tolerance);
        };
        if (!needs_confirmation(judged) || is_confirmed()) outcome.call = judged.judgement.call;
      }
      return outcome;
    }
    if (step.phase == Phase::confirming) suspects = 1;
    for (std::size_t i = 0; i < step.pairs; ++i) counted.push_back(draw());
    for (std::size_t i = 0; i < step.fresh_pairs; ++i) fresh.push_back(draw());
  }
}

RuleOutcome follow_rule_at(double factor) {
  std::mt19937_64 random(1);
  std::normal_distribution<> noise(std::log(factor), 0.004);
  return follow_rule([&] { return noise(random); });
}

TEST(Rule, NeedsFewerPairsTheLargerAChangeIs) {
  for (const auto& [factor, pairs, fresh_pairs] :
       {std::tuple(2.0, 3u, 3u), {0.5, 3u, 3u}, {1.2, 3u, 6u}, {1.07, 8u, 12u}, {1.0, 8u, 0u}}) {
    const RuleOutcome outcome = follow_rule_at(factor);
    EXPECT_EQ(outcome.call, factor > 1 ? Call::suspect : factor < 1 ? Call::faster : Call::same) << factor;
    EXPECT_EQ(outcome.pairs, pairs) << factor;
    EXPECT_EQ(outcome.fresh_pairs, fresh_pairs) << factor;
  }
}

TEST(Rule, AsksForQuieterPairsOnlyIfAQuarterOfThemAreFarFromTheRest) {
  const auto needs_quieter_pairs = [](const std::vector<double>& differences) {
    const Judged judged = judged_by(differences);
    const Step step = next_step({.judged = judged, .pairs = differences.size()});
    EXPECT_EQ(step.phase, Phase::testing);
    return step.needs_quieter_pairs;
  };
  EXPECT_FALSE(needs_quieter_pairs({0.02, 0.06, 0.03, 0.07, 0.01, 0.05, 0.04, 0.055}));
  EXPECT_FALSE(needs_quieter_pairs({0.02, 0.06, 0.03, 0.07, 0.01, 0.05, 0.04, -0.1}));
  EXPECT_TRUE(needs_quieter_pairs({0.02, 0.06, 0.03, 0.07, 0.01, 0.05, 0.2, -0.1}));
}

TEST(Rule, GoesThroughItsPhasesInOrder) {
  using enum Phase;
  EXPECT_EQ(follow_rule_at(3).phases, (std::vector{screening, suspecting, confirming_early, done}));
  EXPECT_EQ(follow_rule_at(1).phases, (std::vector{screening, testing, done}));
}

TEST(Rule, EndsAConfirmationThatPointsTheOtherWayUnlessNoiseBlocks) {
  const Judged judged = judged_by({0.06, 0.07, 0.06, 0.07, 0.06, 0.07, 0.06, 0.07});
  const auto further_pairs = [&](double usual, bool unsure_blocks) {
    Observations seen{.judged = judged, .pairs = 8, .fresh = std::vector(clear_pairs(1), usual), .suspects = 1};
    seen.fresh[0] = -usual;
    seen.unsure_blocks = unsure_blocks;
    return next_step(seen).fresh_pairs;
  };
  EXPECT_EQ(further_pairs(-0.01, false), 0u);
  EXPECT_GT(further_pairs(-0.01, true), 0u);
  EXPECT_GT(further_pairs(0.01, false), 0u);
}

TEST(Rule, GoesOnWithAConfirmationWhoseEstimateAgreesAlthoughItsMedianDoesNot) {
  const Judged judged = judged_by({0.06, 0.07, 0.06, 0.07, 0.06, 0.07, 0.06, 0.07});
  Observations seen{.judged = judged, .pairs = 8, .fresh = std::vector(7, -0.01), .suspects = 1};
  seen.fresh.resize(clear_pairs(1), 0.2);
  seen.unsure_blocks = false;
  EXPECT_GT(next_step(seen).fresh_pairs, 0u) << "its row would say that time ran out";
}

TEST(Rule, KeepsItsErrorRateIfProcessesHaveTwoSpeeds) {
  constexpr int sessions = 4000;
  for (const double factor : {1.3, 2.0}) {
    std::mt19937_64 random(7);
    std::normal_distribution<> noise(0, 0.01);
    const auto process = [&] { return double(random() % 2) * std::log(factor) + noise(random); };
    int false_alarms = 0;
    for (int i = 0; i < sessions; ++i) {
      const auto pair = [&] {
        const double base = process();
        return process() - base;
      };
      false_alarms += follow_rule(pair).call == Call::suspect;
    }
    EXPECT_LE(false_alarms, sessions / 1000) << factor;
  }
}

TEST(Rule, DropsASuspicionThatOnePairContradicts) {
  std::size_t pair = 0;
  const RuleOutcome outcome = follow_rule([&] { return pair++ < 4 ? 0.7 : 0.0001 * double(pair % 7); });
  EXPECT_NE(outcome.call, Call::suspect);
  EXPECT_GE(outcome.pairs, 8u);
}

TEST(Rule, ConfirmsNothingEarlyWhileOneVersionAlwaysStartedFirst) {
  const Judged judged = judged_by({0.70, 0.71, 0.72});
  Observations seen{.judged = judged, .pairs = 3, .fresh = {0.70, 0.71, 0.72}};
  EXPECT_EQ(next_step(seen).phase, Phase::done);
  seen.has_both_orders = false;
  EXPECT_EQ(next_step(seen).fresh_pairs, 1u);
}

TEST(Rule, AsksForAllPairsOfALargeChangeAtOnce) {
  const Judged judged = judged_by({0.70, 0.71});
  const Step step =
      next_step({.judged = judged, .pairs = 2, .has_short_runs = true, .long_run_counts = true, .benchmarks = 70});
  EXPECT_EQ(step.long_pairs, 1u);
  EXPECT_EQ(step.fresh_pairs, 4u) << "among 70 benchmarks, two speeds may fake six pairs";
}

TEST(Rule, TakesTheLongPairOfVersionsThatTakeTurnsBeforeANoisyTestIsOver) {
  const Judged judged = judged_by({-0.12, 0.20, -0.21, 0.10, 0.25, -0.15, 0.05, -0.03});
  Observations seen{.judged = judged, .pairs = 8, .has_short_runs = true, .unsure_blocks = false};
  EXPECT_EQ(next_step(seen).long_pairs, 1u) << "without it, the gate is red if time runs out";
  seen.long_runs = {0.01};
  EXPECT_EQ(next_step(seen).phase, Phase::testing);
}

TEST(Rule, CallsABenchmarkFarSlowerOnlyIfEveryPairIs) {
  const auto is_far = [](const std::vector<double>& differences) {
    const Judged judged = judged_by(differences);
    return is_far_slower({.judged = judged, .pairs = differences.size()});
  };
  EXPECT_TRUE(is_far({2.2, 2.3}));
  EXPECT_TRUE(is_far({0.7, 0.7, 0.8, 0.9}));
  EXPECT_FALSE(is_far({3.7})) << "one process may be unlucky";
  EXPECT_FALSE(is_far({0.7, 0.7, 0.7})) << "two speeds would do that too often";
  EXPECT_FALSE(is_far({2.2, 2.3, 0.1, 2.2}));
}

}  // namespace
}  // namespace gate
