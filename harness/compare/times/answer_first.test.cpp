// Tests that a session finds its worst slowdown first, and says what it knows whenever it ends.
#include <gmock/gmock.h>

#include <string>
#include <vector>

#include "harness/compare/testing.h"

namespace harness {
namespace {

class AnswerFirst : public Sessions, protected Listener {
 protected:
  AnswerFirst() {
    launcher_.takes_s = 0.2;
    for (int i = 0; i < 20; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1);
    launcher_.benchmarks["b3"] = scattered(1e-3, 1.3);
    launcher_.benchmarks["b7"] = scattered(1e-3, 3);
    for (Version* version : {&sides_.base, &sides_.head}) version->suites[0].long_run_s = SuiteSpec().long_run_s;
  }
  void say(const std::string& line) override {
    if (!line.starts_with("slower")) return;
    failure_lines_.push_back(line);
    pairs_before_answer_ = launcher_.pairs;
  }
  ComparisonResult run_gate(const Request& request = {.kind = SessionKind::gate}) {
    Tools tools{*store_, launcher_, *this};
    return harness::compare(request, sides_, tools);
  }

  VersionPair sides_ = sides_of("suite", "");
  std::vector<std::string> failure_lines_;
  std::size_t pairs_before_answer_ = 0;
};

TEST_F(AnswerFirst, NamesTheWorstSlowdownBeforeTheOthersHaveASecondPair) {
  const ComparisonResult result = run_gate();
  EXPECT_THAT(failure_lines_, testing::ElementsAre("slower  b7 takes 3.0 times as long, so the gate will fail"));
  EXPECT_LE(pairs_before_answer_, 20u + 2 * 8 + 4) << "one of each benchmark, the self-checks, and four more of b7";
  EXPECT_EQ(verdict(result, "b3").verdict, "slower");
  EXPECT_EQ(verdict(result, "b0").verdict, "same");
  EXPECT_THAT(result.steps, testing::Contains(testing::ContainsRegex(
                                "^b7: first pair: 1 short; large change suspected .*early confirmation .*: 3 new$")));
}

TEST_F(AnswerFirst, ConfirmsAModerateSlowdownBeforeTheOthersHaveHadTheirFirstLook) {
  launcher_.benchmarks["b3"] = scattered(1e-3, 1);
  launcher_.benchmarks["b7"] = scattered(1e-3, 1.15);
  run_gate();
  EXPECT_THAT(failure_lines_, testing::ElementsAre(testing::StartsWith("slower  b7 ")));
  EXPECT_LE(pairs_before_answer_, 20u + 2 * 8 + 12) << "one of each benchmark, the self-checks, and more of b7";
}

TEST_F(AnswerFirst, PromisesNoFailureIfTheSlowdownIsAcceptedOrASelfCheckFailed) {
  launcher_.planted = 1;
  EXPECT_EQ(run_gate().exits, std::vector{Exit::no_verdict});
  launcher_.planted = 1.1;
  sides_.policy.acknowledgements.push_back({"*", "", "intended", "a maintainer", 5, today()});
  EXPECT_EQ(run_gate().exits, std::vector{Exit::ok});
  EXPECT_THAT(failure_lines_, testing::IsEmpty());
}

TEST_F(AnswerFirst, StopsThereIfAskedToFailFast) {
  launcher_.interrupts_allocations = true;  // They aren't counted, either.
  const ComparisonResult result = run_gate({.kind = SessionKind::gate, .fail_fast = true});
  EXPECT_EQ(result.exits.front(), Exit::regression);
  EXPECT_EQ(launcher_.pairs, pairs_before_answer_);
  EXPECT_EQ(verdict(result, "b3").verdict, "unsure");
  EXPECT_THAT(verdict(result, "b3").note.text(), testing::HasSubstr("stopped at the first slowdown"));
}

TEST_F(AnswerFirst, ReportsWhatItKnowsAfterASignal) {
  launcher_.interrupt_at = 60;
  try {
    run_gate();
    FAIL();
  } catch (const InterruptedComparison& interrupted) {
    const ComparisonResult& result = interrupted.result;
    EXPECT_EQ(result.session.conclusion.exit, 130);
    EXPECT_EQ(result.session.conclusion.result, Result::slower);
    EXPECT_EQ(verdict(result, "b7").verdict, "slower");
    EXPECT_THAT(verdict(result, "b0").note.text(), testing::StartsWith("not confirmed"));
  }
  launcher_.interrupt_at = 0;
  const ComparisonResult resumed = run_gate({.kind = SessionKind::gate, .resume = true});
  EXPECT_EQ(verdict(resumed, "b7").verdict, "slower");
  EXPECT_EQ(store_->verdicts(resumed.session.id).size(), 20u);
}

TEST_F(AnswerFirst, KeepsItsVerdictsButNeverPassesIfASignalFollowsTheLastPair) {
  launcher_.interrupts_allocations = true;
  for (const bool is_slower : {true, false}) {
    launcher_.benchmarks = {{"a", scattered(1e-3, is_slower ? 3 : 1)}};
    try {
      run_gate();
      FAIL();
    } catch (const InterruptedComparison& interrupted) {
      EXPECT_EQ(interrupted.result.session.conclusion.exit, 130);
      EXPECT_EQ(interrupted.result.session.conclusion.result, is_slower ? Result::slower : Result::stopped);
      EXPECT_EQ(verdict(interrupted.result, "a").verdict, is_slower ? "slower" : "same");
    }
  }
}

TEST_F(AnswerFirst, FailsAFarSlowerBenchmarkEvenIfTimeRunsOut) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 43)}};
  launcher_.longer["a"] = 40;
  sides_ = sides_of("suite", "");
  Request request{.kind = SessionKind::gate};
  request.measuring.time_limit_s = 30;
  const ComparisonResult result = run_gate(request);
  EXPECT_EQ(result.exits.front(), Exit::regression);
  EXPECT_EQ(verdict(result, "a").confirmed, false);
}

}  // namespace
}  // namespace harness
