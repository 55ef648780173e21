// Tests comparisons in which some runs are far slower than the others.
#include <gmock/gmock.h>

#include <cmath>
#include <utility>

#include "harness/compare/testing.h"

namespace harness {
namespace {

// The new version's runs take `factor` times as long in every `period`-th pair, and `usual` times otherwise.
ScriptedLauncher::Times slow_now_and_then(std::size_t period, double factor, double usual = 1) {
  return [=](std::size_t pair) { return scattered(1e-3, pair % period == 1 ? factor : usual)(pair); };
}

class SlowRunSessions : public Sessions {
 protected:
  SlowRunSessions() {
    launcher_.takes_s = 0.2;
    sides_.policy.fail_on = {Shown::slower, Shown::failed};
  }
  ComparisonResult run_gate(ScriptedLauncher::Times times, std::optional<double> limit_s = {}) {
    launcher_.benchmarks = {{"a", std::move(times)}};
    Request request{.kind = SessionKind::gate};
    request.measuring.time_limit_s = limit_s;
    return compare(request, sides_);
  }
  VersionPair sides_ = sides_of("suite", "");
};

TEST_F(SlowRunSessions, AreJudgedByTheMean) {
  const Verdict row = verdict(run_gate(slow_now_and_then(4, 10)), "a");
  EXPECT_EQ(row.verdict, "slower");
  EXPECT_NEAR(std::exp(row.change.value_or(0)), 3.25, 0.25);
  EXPECT_NEAR(row.head_median.value_or(0) / row.base_median.value_or(1), std::exp(row.change.value_or(0)), 1e-9);
  EXPECT_THAT(row.note.text(), testing::HasSubstr("judged by the mean"));
}

TEST_F(SlowRunSessions, CountEvenIfMostRunsAreFaster) {
  EXPECT_EQ(verdict(run_gate(slow_now_and_then(5, 8, 0.6)), "a").verdict, "slower");
}

TEST_F(SlowRunSessions, CountIfTheyAreASecondSpeed) {
  EXPECT_EQ(verdict(run_gate(slow_now_and_then(3, 1.3)), "a").verdict, "slower");
}

TEST_F(SlowRunSessions, PassIfTheMeanIsFaster) {
  EXPECT_EQ(run_gate(slow_now_and_then(10, 2, 0.6)).exits, std::vector{Exit::ok});
}

TEST_F(SlowRunSessions, ASingleOneIsFollowedUpAndThenPasses) {
  const ComparisonResult result = run_gate(slow_now_and_then(1000, 10));
  EXPECT_EQ(result.exits, std::vector{Exit::ok});
  EXPECT_GE(verdict(result, "a").pairs, 24);
}

TEST_F(SlowRunSessions, PassIfBothVersionsHaveThem) {
  const auto times = [](std::size_t pair) {
    const auto [base, head] = slow_now_and_then(4, 10)(pair);
    return std::pair(pair % 4 == 2 ? 10 * base : base, head);
  };
  EXPECT_EQ(run_gate(times).exits, std::vector{Exit::ok});
}

TEST_F(SlowRunSessions, GiveNoVerdictIfTimeRunsOut) {
  EXPECT_EQ(run_gate(slow_now_and_then(4, 10), 9).exits, std::vector{Exit::no_verdict});
}

}  // namespace
}  // namespace harness
