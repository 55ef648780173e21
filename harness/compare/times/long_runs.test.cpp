// Tests comparisons whose long pairs disagree with their short ones.
#include "harness/compare/times/long_runs.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <cmath>

#include "harness/compare/testing.h"
#include "harness/compare/times/stopping_rule.h"

namespace harness {
namespace {

using testing::HasSubstr;

class LongRuns : public Sessions {
 protected:
  LongRuns() {
    launcher_.takes_s = 0.2;
    for (Version* version : {&sides_.base, &sides_.head}) version->suites[0].long_run_s = SuiteSpec().long_run_s;
  }
  ComparisonResult gate(std::optional<double> limit_s = {}) {
    Request request{.kind = SessionKind::gate};
    request.measuring.time_limit_s = limit_s;
    return compare(request, sides_);
  }
  VersionPair sides_ = sides_of("suite", "");
};

TEST_F(LongRuns, OneSufficesIfItAgrees) {
  launcher_.benchmarks = {{"same", scattered(1e-3, 1)}, {"slow", scattered(1e-3, 1.3)}};
  const ComparisonResult result = gate();
  EXPECT_EQ(verdict(result, "same").verdict, "same");
  EXPECT_EQ(verdict(result, "slow").verdict, "slower");
  EXPECT_EQ(verdict(result, "same").pairs, 4) << "three short pairs, and the long one";
  EXPECT_THAT(launcher_.plain_pairs, testing::ElementsAre(testing::Pair("same", 1), testing::Pair("slow", 1)));
}

TEST_F(LongRuns, DecideIfTheyKeepDisagreeing) {
  launcher_.benchmarks = {{"added", scattered(1e-3, 1)},
                          {"removed", scattered(1e-3, 1)},
                          {"put off", scattered(1e-3, 0.4)},
                          {"cold", scattered(1e-3, 1.5)}};
  launcher_.plain = {{"added", scattered(1e-3, 1.3)},
                     {"removed", scattered(1.3e-3, 1 / 1.3)},
                     {"put off", scattered(1e-3, 2)},
                     {"cold", scattered(1e-3, 1)}};
  const ComparisonResult result = gate();
  EXPECT_EQ(verdict(result, "added").verdict, "slower");
  EXPECT_NEAR(*verdict(result, "added").change, std::log(1.3), 0.01);
  EXPECT_THAT(verdict(result, "added").note.text(), HasSubstr("judged by the means of long runs"));
  EXPECT_EQ(verdict(result, "removed").verdict, "faster");
  EXPECT_EQ(verdict(result, "put off").verdict, "slower");
  EXPECT_EQ(verdict(result, "cold").verdict, "same");
}

// A shared core can turn the verdict on code that's full of branches, and make its short pairs noisy, too.
TEST_F(LongRuns, HaveToShowAChangeHoweverNoisyTheShortOnesAre) {
  launcher_.benchmarks = {{"search", scattered(1e-3, 0.88, 0.1)}, {"lookup", scattered(1e-3, 1.12, 0.09)}};
  launcher_.plain = {{"search", scattered(1e-3, 1.0)}, {"lookup", scattered(1e-3, 1.0)}};
  const ComparisonResult result = gate();
  EXPECT_EQ(verdict(result, "search").verdict, "same");
  EXPECT_EQ(verdict(result, "lookup").verdict, "same");
  const auto finding = std::ranges::find(result.findings, "N084", &Finding::code);
  ASSERT_NE(finding, result.findings.end()) << "a slowdown that was seen is named";
  EXPECT_EQ(finding->subject, "lookup");
}

TEST_F(LongRuns, OfAChangeRunOneAfterTheOtherIfTheKernelHasNoLongTurns) {
  launcher_.gives_long_turns = false;
  launcher_.benchmarks = {
      {"same", scattered(1e-3, 1)}, {"small", scattered(1e-3, 1.07)}, {"large", scattered(1e-3, 2)}};
  const ComparisonResult result = gate();
  std::map<std::string, Pairing> last_pairing;
  for (const Task& task : launcher_.paired_tasks) last_pairing[task.base.name] = task.pairing;
  EXPECT_EQ(last_pairing["same"], Pairing::twin);
  for (const char* name : {"small", "large"}) {
    EXPECT_EQ(last_pairing[name], Pairing::alternate) << name;
    EXPECT_EQ(verdict(result, name).verdict, "slower") << name;
  }
}

TEST_F(LongRuns, ReplaceTheShortPairsInTheDatabase) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1, 0.05)}};
  launcher_.plain = {{"a", scattered(1e-3, 2)}};
  std::vector<Launch> launches = store_->launches(gate().session.id);
  std::erase_if(launches,
                [](const Launch& l) { return l.benchmarks[0] != "a" || l.side != Side::head || set_aside(l); });
  ASSERT_EQ(launches.size(), 4u);
  for (const Launch& launch : launches) EXPECT_NEAR(launch.samples[0].values[0], 2e-3, 1e-5);
}

TEST_F(LongRuns, ASingleOutlierIsFollowedUpAndMentioned) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"b", scattered(1e-3, 1)}};
  launcher_.plain = {{"a", [](std::size_t pair) { return std::pair(1e-3, pair == 0 ? 3e-3 : 1e-3); }},
                     {"b", [](std::size_t pair) { return std::pair(1e-3, pair == 0 ? 1.07e-3 : 1e-3); }}};
  const ComparisonResult result = gate();
  EXPECT_EQ(result.exits, std::vector{Exit::ok});
  EXPECT_THAT(verdict(result, "a").note.text(), HasSubstr("1 of 12 long runs showed up to +200.0 %"));
  EXPECT_EQ(launcher_.plain_pairs["b"], 2u);
}

TEST_F(LongRuns, DecideIfASecondOneIsFarSlower) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}};
  launcher_.plain = {{"a", [](std::size_t pair) { return scattered(1e-3, pair % 5 == 0 ? 10 : 1)(pair); }}};
  EXPECT_EQ(verdict(gate(), "a").verdict, "slower");
}

TEST_F(LongRuns, AreRequiredForTheVerdictSame) {
  for (int i = 0; i < 10; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1);
  const ComparisonResult result = gate(20);
  EXPECT_EQ(result.exits, std::vector{Exit::no_verdict});
  for (const Verdict& v : result.verdicts) {
    EXPECT_TRUE(v.verdict == VerdictKind::unsure || launcher_.plain_pairs.contains(v.series.benchmark));
  }
}

// FTXUI's commit 98c650d2 is like this: it saves page faults, which short batches don't have.
TEST_F(LongRuns, NoTimeLimitTurnsASpeedUpIntoASlowdown) {
  for (int i = 0; i < 12; ++i) {
    launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1.08);
    launcher_.plain["b" + std::to_string(i)] = scattered(1e-3, 0.4);
  }
  for (const double limit_s : {30, 35, 45, 60, 90, 120}) {
    const ComparisonResult result = gate(limit_s);
    for (const Verdict& v : result.verdicts) EXPECT_NE(v.verdict, "slower") << limit_s;
  }
}

TEST_F(LongRuns, ASlowdownFailsTheGateEvenIfTimeIsShort) {
  for (int i = 0; i < 12; ++i) {
    launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 2);
    launcher_.plain["b" + std::to_string(i)] = scattered(1e-3, 1.3);
  }
  const ComparisonResult result = gate(45);
  EXPECT_EQ(result.exits.front(), Exit::regression);
}

TEST_F(LongRuns, ATimeLimitIsNotBlamedOnTheTolerance) {
  for (int i = 0; i < 10; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1, 0.2);
  std::size_t cut_off = 0;
  const ComparisonResult result = gate(28);
  for (const Verdict& v : result.verdicts) {
    if (v.pairs >= 24) continue;
    EXPECT_THAT(v.note.text(), testing::Not(HasSubstr("too noisy")));
    ++cut_off;
  }
  EXPECT_GT(cut_off, 0u);
}

TEST_F(LongRuns, AlsoCheckTheResultOfACustomRule) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 0.4)}};
  launcher_.plain = {{"a", scattered(1e-3, 2)}};
  const StoppingRule rule{.judge = [](std::span<const double> differences, std::size_t, bool) {
    const double d = differences.back();
    return gate::Judgement{d < 0 ? gate::Call::faster : gate::Call::suspect, d, d, d, 0.01, 0, 0, {}};
  }};
  Tools tools{*store_, launcher_, listener_};
  const ComparisonResult result = harness::compare({}, sides_, tools, rule);
  EXPECT_NE(result.verdicts[0].verdict, "faster");
  EXPECT_NEAR(*result.verdicts[0].change, std::log(2), 0.01);
}

}  // namespace
}  // namespace harness
