// Tests whole sessions along each path of the rule. The launcher is scripted, so no process is started.
#include <gmock/gmock.h>

#include <algorithm>
#include <limits>
#include <set>

#include "harness/compare/shards.h"
#include "harness/compare/testing.h"
#include "harness/compare/times/observations.h"
#include "harness/compare/times/stopping_rule.h"
#include "harness/text/step_listener.h"
#include "harness/versions/unlisted_suites.h"

namespace harness {
namespace {

using testing::HasSubstr;

TEST_F(Sessions, StopAfterFourPairsIfNothingChanged) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"b", scattered(2e-3, 1.01)}};
  const ComparisonResult result = compare();
  for (const char* name : {"a", "b"}) {
    EXPECT_EQ(verdict(result, name).verdict, "same");
    EXPECT_EQ(verdict(result, name).pairs, 4);
  }
  EXPECT_EQ(result.exits, std::vector{Exit::ok});
  EXPECT_EQ(sessions_of(SessionKind::confirm), 0u);
  EXPECT_EQ(store_->verdicts(result.session.id).size(), 2u);
  EXPECT_EQ(store_->sessions()[0].state, "done");
}

TEST_F(Sessions, ConfirmASuspectWithNewPairsInASeparateSession) {
  launcher_.benchmarks = {
      {"slow", scattered(1e-3, 1.07)}, {"fast", scattered(1e-3, 0.93)}, {"same", scattered(1e-3, 1)}};
  const ComparisonResult result = compare();
  EXPECT_EQ(verdict(result, "slow").verdict, "slower");
  EXPECT_EQ(verdict(result, "slow").fresh_pairs, 13);
  EXPECT_NEAR(*verdict(result, "slow").change, std::log(1.07), 0.01);
  EXPECT_EQ(verdict(result, "fast").verdict, "faster");
  EXPECT_EQ(verdict(result, "same").verdict, "same");
  EXPECT_EQ(result.exits, std::vector{Exit::regression});
  ASSERT_EQ(sessions_of(SessionKind::confirm), 1u);
  const Session confirm = store_->sessions()[1];
  EXPECT_EQ(confirm.parent, result.session.id);
  EXPECT_EQ(store_->launches(confirm.id).size(), 2u * 2 * 13) << "all of them agree";
}

TEST_F(Sessions, ClearASuspectIfNewPairsAreWithinTheTolerance) {
  // The benchmark is slower until the first look, but not in later pairs.
  launcher_.benchmarks = {{"a", [](std::size_t pair) { return scattered(1e-3, pair < 8 ? 1.07 : 1)(pair); }}};
  const ComparisonResult result = compare();
  EXPECT_EQ(verdict(result, "a").verdict, "same");
  EXPECT_NEAR(verdict(result, "a").change.value_or(1), 0, 0.002);
  EXPECT_EQ(verdict(result, "a").fresh_pairs, 20);
  EXPECT_EQ(result.exits, std::vector{Exit::ok});
}

// The benchmark is faster until the first look. Later pairs neither confirm that, nor rule it out.
std::pair<double, double> unconfirmed_speedup(std::size_t pair) {
  return (pair < 8 ? scattered(1e-3, 0.93) : scattered(1e-3, 0.985, 0.12))(pair);
}

TEST_F(Sessions, PassWithAnUnconfirmedSpeedup) {
  // An unconfirmed speedup shouldn't block a change.
  for (const bool strict : {false, true}) {
    launcher_ = {};
    launcher_.benchmarks = {{"a", unconfirmed_speedup}};
    const ComparisonResult result = compare({.kind = SessionKind::gate, .strict = strict});
    EXPECT_EQ(verdict(result, "a").verdict, "unsure");
    EXPECT_THAT(verdict(result, "a").note.text(), HasSubstr("looked faster (-7.0 %)"));
    EXPECT_EQ(result.exits, std::vector{strict ? Exit::no_verdict : Exit::ok});
  }
}

TEST_F(Sessions, DoNotPassIfAnApparentSpeedupTurnsOutSlower) {
  launcher_.benchmarks = {{"a", [](std::size_t pair) { return scattered(1e-3, pair < 8 ? 0.93 : 1.2)(pair); }}};
  EXPECT_EQ(compare({.kind = SessionKind::gate}).exits, std::vector{Exit::regression});
}

TEST_F(Sessions, NeverShowZeroTimeLeftWhileARuleIsUndecided) {
  struct EstimateRecorder : Listener {
    void show(double, double left_s, const std::string& now) override {
      if (now == "a") left.push_back(left_s);
    }
    std::vector<double> left;
  } recorder;
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}};
  Tools tools{*store_, launcher_, recorder};
  StoppingRule rule{.judge =
                        [](std::span<const double> differences, std::size_t, bool) {
                          gate::Judgement judgement;
                          judgement.error = 0.01;
                          if (differences.size() >= 30) judgement.call = gate::Call::same;
                          return judgement;
                        },
                    .usual_pairs = 12};
  harness::compare({}, sides_of("suite", ""), tools, rule);
  EXPECT_GE(recorder.left.size(), 30u);
  EXPECT_THAT(recorder.left, testing::Each(testing::Gt(0)));
  EXPECT_EQ(launcher_.announced_s, recorder.left.back()) << "others who wait for the core are told, too";
  recorder.left.clear();
  rule.fewest_pairs = 30, rule.usual_pairs = 0;  // so the number of pairs is known in advance
  harness::compare({}, sides_of("suite", ""), tools, rule);
  ASSERT_EQ(recorder.left.size(), 30u);
  EXPECT_DOUBLE_EQ(recorder.left.front() - recorder.left.back(), 29 * ScriptedLauncher::pair_s);
}

TEST_F(Sessions, ShowNoEstimateBeforeAnyProgress) {
  struct InitialEstimateRecorder : Listener {
    void show(double share, double left_s, const std::string&) override {
      if (share == 0) left.push_back(left_s);
    }
    std::vector<double> left;
  } initial_estimates;
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"b", scattered(1e-3, 1)}};
  launcher_.calibration_s = 0.1;
  Tools tools{*store_, launcher_, initial_estimates};
  harness::compare({}, sides_of("suite", ""), tools);
  EXPECT_THAT(initial_estimates.left,
              testing::AllOf(testing::Not(testing::IsEmpty()), testing::Each(std::numeric_limits<double>::infinity())));
}

TEST_F(Sessions, ClaimOnlyCoresThatTheyCanUse) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}};
  compare();
  EXPECT_GT(launcher_.claimed, 1u);
  launcher_.has_threads = true;
  compare();
  EXPECT_EQ(launcher_.claimed, 1u) << "a benchmark with threads is measured alone";
}

TEST_F(Sessions, ReportLikelyRenamesInOneFinding) {
  for (const std::string name : {"parse", "print", "sort"}) {
    launcher_.benchmarks[name] = launcher_.benchmarks[name + "All"] = scattered(1e-3, 1);
    launcher_.absent.insert({name + " new", name + "All old"});
  }
  launcher_.benchmarks["work"] = scattered(1e-3, 1);
  const ComparisonResult result = compare({.kind = SessionKind::gate});
  EXPECT_EQ(result.exits, std::vector{Exit::incomparable});
  std::string texts;
  for (const Finding& f : result.findings) texts += f.code == "P409" ? f.text + "\n" : "";
  EXPECT_THAT(texts,
              HasSubstr("3 benchmarks may have new names: parse is now parseAll, print is now printAll, sort is"));
  EXPECT_EQ(std::count(texts.begin(), texts.end(), '\n'), 1) << texts;
}

TEST_F(Sessions, PassIfBothSidesSkipABenchmark) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"special", scattered(1e-3, 1)}};
  launcher_.skipped = {"special old", "special new"};
  const ComparisonResult result = compare({.kind = SessionKind::gate});
  EXPECT_EQ(verdict(result, "special").verdict, "skipped");
  EXPECT_EQ(verdict(result, "special").note.text(), "no GPU");
  EXPECT_EQ(result.exits, std::vector{Exit::ok});
  EXPECT_EQ(store_->verdicts(result.session.id).size(), 2u);
}

TEST_F(Sessions, FailIfOnlyHeadSkipsABenchmark) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"special", scattered(1e-3, 1)}};
  launcher_.skipped = {"special new"};
  const ComparisonResult result = compare({.kind = SessionKind::gate});
  EXPECT_EQ(verdict(result, "special").verdict, "failed");
  EXPECT_EQ(verdict(result, "special").note.text(), "head: no GPU");
  EXPECT_EQ(result.exits, std::vector{Exit::benchmark});
  launcher_.skipped = {"special old"};
  EXPECT_EQ(verdict(compare({.kind = SessionKind::gate}), "special").verdict, "new");
}

TEST_F(Sessions, SkipABenchmarkThatFailsTheSameWayInBothVersions) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"rival", scattered(1e-3, 1)}};
  launcher_.broken = {{"rival old", "rival: no arrays"}, {"rival new", "rival: no arrays"}};
  const ComparisonResult result = compare({.kind = SessionKind::gate});
  EXPECT_EQ(verdict(result, "rival").verdict, "skipped");
  EXPECT_EQ(verdict(result, "rival").note.text(), "fails in both versions: no arrays");
  EXPECT_EQ(result.exits, std::vector{Exit::ok});
  launcher_.broken["rival new"] = "rival: no objects";
  const ComparisonResult different_failures = compare({.kind = SessionKind::gate});
  EXPECT_EQ(verdict(different_failures, "rival").note.text(), "base: rival: no arrays");
  EXPECT_EQ(different_failures.exits, std::vector{Exit::benchmark});
}

TEST_F(Sessions, FailOnACommonFailureIfNothingElseIsMeasured) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"b", scattered(1e-3, 1)}, {"c", scattered(1e-3, 1)}};
  launcher_.broken = {{"a old", "no"}, {"a new", "no"}};
  launcher_.skipped = {"b old", "b new"};
  launcher_.absent = {"c old"};
  const ComparisonResult result = compare({.kind = SessionKind::gate});
  EXPECT_EQ(verdict(result, "a").verdict, "failed");
  EXPECT_EQ(result.exits, std::vector{Exit::benchmark});
}

TEST_F(Sessions, HaveNoVerdictIfEverythingIsSkipped) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}};
  launcher_.skipped = {"a old", "a new"};
  const ComparisonResult result = compare({.kind = SessionKind::gate});
  EXPECT_EQ(result.exits, std::vector{Exit::no_verdict});
  EXPECT_THAT(result.doubts.at(0).text, HasSubstr("both versions skip every benchmark"));
}

TEST_F(Sessions, MeasureOtherSuitesIfOneCannotBeListed) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"tool/b", scattered(1e-3, 1)}};
  const Request gate{.kind = SessionKind::gate};
  const VersionPair both = sides_of("suite", "tool");
  for (const std::set<std::string>& unlisted : {std::set<std::string>{"tool new"}, {"tool old", "tool new"}}) {
    launcher_.unlisted = unlisted;
    const ComparisonResult result = compare(gate, both);
    EXPECT_EQ(result.verdicts.size(), 2u) << "what the suite has in base is not missing";
    EXPECT_EQ(verdict(result, "a").verdict, "same");
    EXPECT_EQ(verdict(result, "suite tool").verdict, "failed");
    EXPECT_EQ(verdict(result, "suite tool").note.text(), "head: tool wants an argument");
    EXPECT_EQ(result.exits, std::vector{Exit::benchmark});
  }
  launcher_.unlisted = {"tool old"};
  const ComparisonResult repaired = compare(gate, both);
  EXPECT_EQ(verdict(repaired, "tool/b").verdict, "new");
  EXPECT_EQ(repaired.exits, std::vector{Exit::ok});
  EXPECT_EQ(repaired.findings.at(0).code, "W123");
}

TEST_F(Sessions, IgnoreAnUnlistableSuiteThatTheFilterExcludes) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"tool/b", scattered(1e-3, 1)}};
  launcher_.unlisted = {"tool new"};
  const VersionPair both = sides_of("suite", "tool");
  Request request{.kind = SessionKind::gate};
  request.measuring.filter = Filter({"a"});
  EXPECT_EQ(compare(request, both).exits, std::vector{Exit::ok});
  request.measuring.filter = Filter({"b"});
  EXPECT_THROW(compare(request, both), Error) << "it is what was asked for";
  request.measuring.filter = {};
  launcher_.unlisted = {"suite new", "tool new"};
  EXPECT_THROW(compare(request, both), Error) << "nothing is left to compare";
}

TEST_F(Sessions, TakeMorePairsOfNoisyBenchmarks) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1, 0.05)}};
  const ComparisonResult result = compare();
  EXPECT_EQ(verdict(result, "a").verdict, "same");
  EXPECT_GT(verdict(result, "a").pairs, 8);
}

TEST_F(Sessions, DecideSomeBenchmarksIfThePlanExceedsTheDefaultLimit) {
  for (int i = 0; i < 300; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1);
  launcher_.predicted_fraction = 0.3;
  const ComparisonResult result = compare({.kind = SessionKind::gate});
  const auto decided = std::count_if(result.verdicts.begin(), result.verdicts.end(),
                                     [](const Verdict& v) { return v.verdict == VerdictKind::same; });
  EXPECT_GE(decided, 80) << "900 pairs are 110 first looks";
}

TEST_F(Sessions, GiveALargePlanTheTimeThatItNeeds) {
  // A third of the benchmarks are undecided after the first look.
  for (int i = 0; i < 70; ++i)
    launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1, i % 3 == 0 ? 0.05 : 0.002);
  launcher_.takes_s = 0.4;  // the first look then fills the looks' share of the default five minutes
  const ComparisonResult result = compare({.kind = SessionKind::gate});
  EXPECT_EQ(result.exits, std::vector{Exit::ok});
  EXPECT_GT(launcher_.pairs, 70u * 8 + 16);
}

TEST_F(Sessions, ConfirmManyChangesWithTheDefaultLimit) {
  for (int i = 0; i < 100; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1.2);
  launcher_.takes_s = 0.25;  // 100 x 15 new pairs take 375 s, and the first look leaves 350 s of its limit
  const ComparisonResult result = compare({.kind = SessionKind::gate});
  EXPECT_EQ(result.exits, std::vector{Exit::regression});
  for (const Verdict& v : result.verdicts) EXPECT_EQ(v.verdict, "slower") << v.series.benchmark;
}

TEST_F(Sessions, ShareProcessesAmongBenchmarksOfASlowStartingSuite) {
  for (int i = 0; i < 40; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1);
  launcher_.start_s = 5;
  const ComparisonResult result = compare({.kind = SessionKind::gate});
  EXPECT_EQ(result.exits, std::vector{Exit::ok});
  EXPECT_EQ(launcher_.pairs, 40u * 4 + 2 * 8);
  EXPECT_EQ(launcher_.starts, 4u + 2 * 8) << "once a round, and the self-checks";
  EXPECT_EQ(store_->launches(result.session.id).size(), (40u * 4 + 2 * 8) * 2)
      << "each benchmark has launches of its own";
}

// Half of the benchmarks have one bad pair in the first look. If each benchmark had its own processes, starting them
// would take ten minutes.
TEST_F(Sessions, KeepSharingProcessesIfTheSuiteStartsSlowly) {
  for (std::size_t i = 0; i < 6; ++i) {
    launcher_.benchmarks["b" + std::to_string(i)] = [i](std::size_t pair) {
      return scattered(1e-3, i % 2 == 1 && pair == i ? 1.2 : 1, 0.045)(pair);
    };
  }
  launcher_.start_s = 3;
  const ComparisonResult result = compare({.kind = SessionKind::gate});
  for (const Verdict& v : result.verdicts) EXPECT_EQ(v.verdict, "same") << v.series.benchmark << ": " << v.note.text();
}

TEST_F(Sessions, ForecastAConfirmationThatSharesNoProcess) {
  for (int i = 0; i < 20; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, i == 7 ? 1.07 : 1);
  launcher_.start_s = 10;
  struct : StepListener {
    void begin_step(const std::string& text) override {
      if (text.ends_with(" again")) left_s.clear();
    }
    void show(double, double left, const std::string&) override { left_s.push_back(left); }
    std::vector<double> left_s;
  } listener;
  Tools tools{*store_, launcher_, listener};
  harness::compare({.kind = SessionKind::gate}, sides_of("suite", ""), tools);
  ASSERT_GT(listener.left_s.size(), 4u);
  for (std::size_t i = 0; i < listener.left_s.size(); ++i)
    EXPECT_NEAR(listener.left_s[i], double(listener.left_s.size() - 1 - i) * (10 + ScriptedLauncher::pair_s), 0.01)
        << i;
}

TEST_F(Sessions, CompareTwoBenchmarksOfOneBuild) {
  launcher_.benchmarks = {{"old", scattered(1e-3, 1)}, {"new", scattered(1e-3, 0.8)}, {"other", scattered(1e-3, 1)}};
  const ComparisonResult result = compare({.pair = "old,new"});
  ASSERT_EQ(result.verdicts.size(), 1u);
  EXPECT_EQ(result.verdicts[0].series.benchmark, "old -> new");
  EXPECT_EQ(result.verdicts[0].verdict, "faster");
  EXPECT_THROW(compare({.pair = "old,absent"}), Error);
  EXPECT_THROW(compare({.pair = "old"}), Error);
}

TEST_F(Sessions, ConfirmTheLargestChangeFirstIfTimeIsShort) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1.06)}, {"b", scattered(1e-3, 1.09)}};
  Request request;
  request.measuring.time_limit_s = 48 * ScriptedLauncher::pair_s;  // 32 first pairs, controls included, and 15 more
  const ComparisonResult result = compare(request);
  EXPECT_EQ(verdict(result, "b").verdict, "slower");
  EXPECT_EQ(verdict(result, "b").confirmed, true) << "the greater change comes first";
  EXPECT_EQ(verdict(result, "a").verdict, "slower");
  EXPECT_EQ(verdict(result, "a").note.text(), "time ran out, but its pairs so far prove the change");
}

TEST_F(Sessions, HaveNoVerdictIfASelfCheckFails) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1.2)}};
  launcher_.unchanged = scattered(1e-6, 1.2);  // identical work reads as slower
  const ComparisonResult result = compare({.kind = SessionKind::gate});
  EXPECT_EQ(result.exits, std::vector{Exit::no_verdict});
  ASSERT_FALSE(result.doubts.empty());
  EXPECT_EQ(result.doubts[0].code, "C501");
  EXPECT_TRUE(store_->history().regressions().empty());
  launcher_.unchanged = scattered(1e-6, 1);
  launcher_.planted = 1;  // the injected slowdown goes undetected
  EXPECT_EQ(compare({.kind = SessionKind::gate}).doubts.at(0).code, "C502");
}

TEST_F(Sessions, SkipTheSelfCheckIfNothingIsMeasured) {
  launcher_.benchmarks = {{"tool/b", scattered(1e-3, 1)}};
  launcher_.unlisted = {"tool old"};
  const ComparisonResult result = compare({.kind = SessionKind::gate}, sides_of("suite", "tool"));
  EXPECT_EQ(verdict(result, "tool/b").verdict, "new");
  EXPECT_EQ(result.exits, std::vector{Exit::ok});
  EXPECT_EQ(launcher_.pairs, 0u);
}

TEST_F(Sessions, RunSelfChecksOnlyInShardsThatMeasureSomething) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}};
  Tools tools{*store_, launcher_, listener_};
  for (const std::size_t part : {1, 2})
    harness::compare({.kind = SessionKind::gate}, sides_of("suite", ""), tools, {.shard = {part, 2}});
  EXPECT_EQ(launcher_.pairs, 4u + 2 * 8) << "one benchmark, and two self-checks";
  const ComparisonResult joined = join_shards(*store_, "", false);
  EXPECT_EQ(joined.exits, std::vector{Exit::ok});
  EXPECT_EQ(joined.session.conclusion.self_check, SelfCheck::passed);
}

TEST_F(Sessions, SkipACommonFailureIfAnotherShardMeasuresSomething) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"b", scattered(1e-3, 1)}};
  launcher_.broken = {{"a old", "no"}, {"a new", "no"}};
  VersionPair sides = sides_of("suite", "");
  sides.head.build.commit_time_s = 1;  // so that no shard uses the times of another
  Tools tools{*store_, launcher_, listener_};
  const auto joined = [&] {
    for (const std::size_t part : {1, 2})
      harness::compare({.kind = SessionKind::gate}, sides, tools, {.shard = {part, 2}});
    return join_shards(*store_, "", false);
  };
  EXPECT_EQ(joined().exits, std::vector{Exit::ok});
  launcher_.broken["b old"] = launcher_.broken["b new"] = "no";
  EXPECT_EQ(joined().exits, std::vector{Exit::benchmark});
}

TEST_F(Sessions, KeepAStrictPolicyWhenShardsAreJoined) {
  // The benchmark looks faster, but new pairs don't confirm that.
  launcher_.benchmarks = {{"a", unconfirmed_speedup}};
  VersionPair sides = sides_of("suite", "");
  sides.policy.strict = true;
  sides.head.build.commit_time_s = 1;  // so that no shard uses the times of another
  Tools tools{*store_, launcher_, listener_};
  for (const std::size_t part : {1, 2})
    harness::compare({.kind = SessionKind::gate}, sides, tools, {.shard = {part, 2}});
  EXPECT_EQ(join_shards(*store_, "", false).exits, std::vector{Exit::no_verdict});
}

TEST_F(Sessions, CountInstructionsWithTheGivenLauncher) {
  launcher_.benchmarks = {{"more", scattered(1e-3, 1)}, {"equal", scattered(1e-3, 1)}};
  launcher_.instructions = {{"more", {1000, 1200}}, {"equal", {500, 500}}};
  VersionPair sides = sides_of("suite", "");
  sides.policy.metrics = {Metric::instructions};
  const ComparisonResult result = compare({}, sides);
  EXPECT_EQ(verdict(result, "more").verdict, "slower");
  EXPECT_EQ(verdict(result, "equal").verdict, "same");
  EXPECT_EQ(launcher_.pairs, 0u) << "nobody asked for times";
}

TEST_F(Sessions, CountAllBenchmarksInEachShard) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"b", scattered(1e-3, 1)}};
  launcher_.instructions = {{"a", {500, 500}}, {"b", {500, 500}}};
  VersionPair sides = sides_of("suite", "");
  sides.policy.metrics = {Metric::instructions};
  Tools tools{*store_, launcher_, listener_};
  const ComparisonResult part = harness::compare({.kind = SessionKind::gate}, sides, tools, {.shard = {1, 2}});
  EXPECT_EQ(part.verdicts.size(), 2u) << "no other part has to report one";
}

TEST_F(Sessions, RefuseToCountIfTheLauncherCannot) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}};
  VersionPair sides = sides_of("suite", "");
  sides.policy.metrics = {Metric::instructions};
  EXPECT_THAT([&] { compare({}, sides); }, testing::ThrowsMessage<Error>(HasSubstr("cannot count instructions")));
}

TEST_F(Sessions, StoreNothingIfNoBenchmarkHasAPeakMemory) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}};
  VersionPair sides = sides_of("suite", "");
  sides.policy.metrics = {Metric::memory};
  sides.base.suites[0].kind = sides.head.suites[0].kind = SuiteKind::metric;
  EXPECT_THAT([&] { compare({.kind = SessionKind::gate}, sides); },
              testing::ThrowsMessage<Error>(HasSubstr("no benchmark's memory can be measured")));
  EXPECT_TRUE(store_->sessions().empty()) << "it could be resumed, and ended the same way";
}

TEST_F(Sessions, FailABrokenProgramEvenIfOnlyMemoryIsCompared) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}};
  launcher_.skipped = {"a new"};
  VersionPair sides = sides_of("suite", "");
  sides.policy.metrics = {Metric::memory};
  for (Version* version : {&sides.base, &sides.head}) version->suites[0].kind = SuiteKind::command;
  const ComparisonResult result = compare({.kind = SessionKind::gate}, sides);
  ASSERT_EQ(result.verdicts.size(), 1u);
  EXPECT_EQ(result.verdicts[0].verdict, "failed");
  EXPECT_EQ(result.verdicts[0].note.text(), "head: no GPU");
  EXPECT_EQ(result.exits, std::vector{Exit::benchmark});
}

TEST_F(Sessions, ResumeAfterAnInterruption) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"b", scattered(1e-3, 1)}};
  launcher_.interrupt_at = 20;
  EXPECT_THROW(compare(), Error);
  ASSERT_EQ(store_->sessions().size(), 1u);
  EXPECT_EQ(store_->sessions()[0].state, "partial");
  const std::size_t kept = store_->launches(1).size() / 2;
  EXPECT_EQ(kept, 19u) << "every pair that came to its end";
  launcher_.interrupt_at = 0;
  launcher_.pairs = 0;
  const ComparisonResult result = compare({.resume = true});
  EXPECT_EQ(result.session.id, 1);
  EXPECT_EQ(launcher_.pairs, 2 * 4 + 2 * 8 - kept);
  EXPECT_EQ(verdict(result, "a").verdict, "same");
  EXPECT_THROW(compare({.resume = true}), Error) << "it is done";
}

TEST_F(Sessions, GoOnWithAllPairsWhereInstructionsAreCounted) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}, {"b", scattered(1e-3, 1)}};
  launcher_.instructions = {{"a", {500, 500}}, {"b", {500, 500}}};
  launcher_.interrupt_at = 20;
  VersionPair sides = sides_of("suite", "");
  sides.policy.metrics = {Metric::time, Metric::instructions};
  EXPECT_THROW(compare({}, sides), Error);
  launcher_.interrupt_at = launcher_.pairs = 0;
  compare({.resume = true}, sides);
  EXPECT_EQ(launcher_.pairs, 2 * 4 + 2 * 8 - 19) << "the counts have rounds, too, and stand in for no pair";
}

TEST_F(Sessions, BlameASuiteOnlyForBenchmarksThatItHas) {
  launcher_.benchmarks = {{"old", scattered(1e-3, 1)}, {"fresh", scattered(1e-3, 1)}, {"tool/b", scattered(1e-3, 1)}};
  launcher_.absent = {"fresh old"};
  launcher_.unlisted = {"tool old"};
  const VersionPair sides = sides_of("suite", "tool");
  Tools tools{*store_, launcher_, listener_};
  const auto arms = [&](const std::string& benchmark) {
    return arms_for(benchmark, tools, sides.base.suites, sides.head.suites, {});
  };
  EXPECT_EQ(arms("fresh")[0].size(), 1u) << "the old version just lacks it";
  EXPECT_THAT([&] { arms("tool/b"); }, testing::ThrowsMessage<Error>(HasSubstr("tool wants an argument")));
}

TEST_F(Sessions, ListEachSuiteOnce) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1)}};
  compare();
  EXPECT_EQ(launcher_.listed, 2u + 4u) << "each side, and the arms of two self-checks";
}

TEST_F(Sessions, StoreASlowdownFoundByAGateAsARegression) {
  launcher_.benchmarks = {{"a", scattered(1e-3, 1.2)}};
  compare({.kind = SessionKind::gate});
  ASSERT_EQ(store_->history().regressions().size(), 1u);
  EXPECT_EQ(store_->history().regressions()[0].opened_by, "gate");
}

TEST(SequentialTest, GivesUpOnANoisyServerOnlyAfter24Pairs) {
  Arm arm;
  TimeState state;
  state.measured.task.base_arm = &arm;
  state.judged.judgement.call = gate::Call::unsure;
  const auto more_pairs_after = [&](std::size_t pairs) {
    state.measured.pairs.resize(pairs);
    return gate::next_step(observations_of(state, state.judged, {})).pairs;
  };
  EXPECT_EQ(more_pairs_after(8), 0U);
  arm.suite.kind = SuiteKind::server;
  EXPECT_EQ(more_pairs_after(8), 4U);
  EXPECT_EQ(more_pairs_after(24), 0U);
}

}  // namespace
}  // namespace harness
