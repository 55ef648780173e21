// Tests when trials go on, and when they end. The trials and their times are made up.
#include "harness/impact/trial_plan.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

namespace harness {
namespace {

std::vector<TrialPlan::Candidate> trial_candidates(std::size_t count) {
  std::vector<TrialPlan::Candidate> candidates;
  for (std::size_t i = 0; i < count; ++i) candidates.push_back({.suite = "main", .family = std::to_string(i)});
  return candidates;
}

// Returns the candidates that were tried on two cores, in order. Each trial takes `trial_s`.
std::vector<std::size_t> tried_candidates(const std::vector<TrialPlan::Candidate>& candidates, double trial_s,
                                          const std::function<bool(std::size_t)>& is_spared) {
  TrialPlan plan(candidates, 2);
  std::vector<std::size_t> tried;
  for (auto round = plan.next_round(); !round.empty(); round = plan.next_round()) {
    std::set<std::size_t> spared;
    for (const TrialPlan::Batch& batch : round) {
      for (const std::size_t i : batch) {
        EXPECT_EQ(candidates[i].group, candidates[batch[0]].group);
        EXPECT_THAT(tried, testing::Not(testing::Contains(i)));
        tried.push_back(i);
        if (is_spared(i)) spared.insert(i);
      }
    }
    plan.end_round(spared, trial_s * double(round[0].size()));
  }
  return tried;
}

bool spares_each(std::size_t) { return true; }
bool spares_none(std::size_t) { return false; }

TEST(TrialPlan, EndsIfTheFirstFewSpareNothing) {
  EXPECT_EQ(tried_candidates(trial_candidates(70), 1, spares_none).size(), 4u);
  EXPECT_EQ(tried_candidates(trial_candidates(70), 0.01, spares_none).size(), 70u) << "these cost nothing";
}

TEST(TrialPlan, GoesOnWhileNothingHasToBeMeasured) {
  std::vector<TrialPlan::Candidate> candidates = trial_candidates(40);
  for (std::size_t i = 0; i < candidates.size(); ++i) candidates[i].group = i % 3;
  EXPECT_EQ(tried_candidates(candidates, 1, spares_each).size(), 40u);
}

TEST(TrialPlan, NeedsFewRoundsIfEveryTrialSucceeds) {
  std::vector<TrialPlan::Candidate> candidates = trial_candidates(200);
  for (std::size_t i = 0; i < candidates.size(); ++i) candidates[i].group = i;
  TrialPlan plan(candidates, 2);
  std::vector<std::size_t> sizes;
  for (auto round = plan.next_round(); !round.empty(); round = plan.next_round()) {
    std::set<std::size_t> spared;
    for (const TrialPlan::Batch& batch : round) spared.insert(batch.begin(), batch.end());
    sizes.push_back(spared.size());
    plan.end_round(spared, 1);
  }
  EXPECT_THAT(sizes, testing::ElementsAre(2, 2, 4, 8, 16, 32, 48, 48, 40));
}

TEST(TrialPlan, StartsASlowProcessOnlyAFewTimesIfItsTrialsSucceed) {
  std::vector<TrialPlan::Candidate> candidates = trial_candidates(80);
  for (TrialPlan::Candidate& candidate : candidates) candidate.start_cost = 10;
  const auto second_round = [&](const std::set<std::size_t>& spared) {
    TrialPlan plan(candidates, 2);
    EXPECT_THAT(plan.next_round(), testing::ElementsAre(testing::ElementsAre(0), testing::ElementsAre(1)));
    plan.end_round(spared, 1);
    return plan.next_round();
  };
  EXPECT_THAT(second_round({0, 1}), testing::ElementsAre(testing::SizeIs(39), testing::SizeIs(39)));
  EXPECT_THAT(second_round({0}), testing::ElementsAre(testing::SizeIs(1), testing::SizeIs(1)));
}

TEST(TrialPlan, GivesTheOtherCoresMoreBatchesBesideALargeOne) {
  std::vector<TrialPlan::Candidate> candidates = trial_candidates(50);
  for (std::size_t i = 0; i < candidates.size(); ++i) candidates[i] = {.group = i < 22 ? 0 : i, .start_cost = 5};
  TrialPlan plan(candidates, 2);
  plan.next_round();
  plan.end_round({0, 1}, 1);
  EXPECT_THAT(plan.next_round(), testing::SizeIs(4));
}

TEST(TrialPlan, JudgesEachSuiteByItself) {
  std::vector<TrialPlan::Candidate> candidates = trial_candidates(23);
  for (std::size_t i = 20; i < candidates.size(); ++i) candidates[i].suite = "other";
  EXPECT_THAT(tried_candidates(candidates, 1, [](std::size_t i) { return i >= 20; }),
              testing::ElementsAre(0, 1, 2, 3, 20, 21, 22));
}

TEST(TrialPlan, BeginsWithTheLeastSuspectOfEachFamily) {
  std::vector<TrialPlan::Candidate> candidates = trial_candidates(5);
  candidates[0].reaches_change = true;
  candidates[2].family = candidates[1].family;
  EXPECT_THAT(tried_candidates(candidates, 0.01, spares_each), testing::ElementsAre(1, 3, 4, 2, 0));
}

}  // namespace
}  // namespace harness
