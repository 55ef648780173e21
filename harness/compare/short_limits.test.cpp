// Tests time limits that are too short for all benchmarks: which ones get the time, and how the rest is reported.
#include <gmock/gmock.h>

#include <algorithm>
#include <string>

#include "harness/compare/testing.h"

namespace harness {
namespace {

using testing::HasSubstr;

TEST_F(Sessions, ReportWhatWasNotMeasuredInTime) {
  for (int i = 0; i < 20; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1);
  Request request;
  request.measuring.time_limit_s = 10 * ScriptedLauncher::pair_s;
  request.measuring.seed = 1;  // with other seeds, one benchmark may get enough pairs to rule out a slowdown
  const ComparisonResult result = compare(request);
  EXPECT_LE(launcher_.pairs, 10u);
  EXPECT_THAT(result.doubts.at(result.doubts.size() - 1).text, HasSubstr("20 benchmarks are unsure"));
  const auto unmeasured = std::count_if(result.verdicts.begin(), result.verdicts.end(), [](const Verdict& v) {
    return v.note.text() == "not measured, because time ran out; allow more time";
  });
  EXPECT_GE(unmeasured, 10);
  EXPECT_EQ(result.exits, std::vector{Exit::no_verdict});
}

TEST_F(Sessions, KeepTheLimitIfCalibrationIsSlow) {
  for (int i = 0; i < 100; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1);
  launcher_.calibration_s = 2;  // as on a busy machine
  Request request;
  request.measuring.time_limit_s = 100 * ScriptedLauncher::pair_s;
  const Deadline start = launcher_.now();
  const ComparisonResult result = compare(request);
  EXPECT_EQ(result.verdicts.size(), 100u);
  EXPECT_LE(seconds_since(launcher_, start), 110);
}

TEST_F(Sessions, DecideSomeIfTheLimitIsTooShortForAll) {
  for (int i = 0; i < 20; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1);
  Request request;
  // The looks get time for 70 pairs: 16 for the self-checks and 54 for the benchmarks. Nothing has to be confirmed, so
  // another 12, 6 and 3 pairs follow.
  request.measuring.time_limit_s = 100 * ScriptedLauncher::pair_s;
  const ComparisonResult result = compare(request);
  const auto decided = std::count_if(result.verdicts.begin(), result.verdicts.end(),
                                     [](const Verdict& v) { return v.verdict == VerdictKind::same; });
  EXPECT_GE(decided, 7);
  for (const Verdict& v : result.verdicts) EXPECT_GE(v.pairs, 1) << "every benchmark gets a pair first";
  EXPECT_LE(launcher_.pairs, 95u);
}

TEST_F(Sessions, DecideTheLargestChangeFirst) {
  // The slower a version is, the longer its pairs take.
  for (int i = 0; i < 11; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, i == 5 ? 4 : 1);
  launcher_.longer = {{"b5", 2}};
  Request request;
  request.measuring.time_limit_s = 64 * ScriptedLauncher::pair_s;
  const ComparisonResult result = compare(request);
  EXPECT_EQ(verdict(result, "b5").verdict, "slower");
  EXPECT_THAT(result.session.conclusion.headline, HasSubstr("b5 takes 4.0 times as long"));
  const auto unsure = std::count_if(result.verdicts.begin(), result.verdicts.end(),
                                    [](const Verdict& v) { return v.verdict == VerdictKind::unsure; });
  EXPECT_GT(unsure, 0) << "the time would have sufficed";
}

TEST_F(Sessions, ConfirmASlowdownBeforeNarrowingOtherRows) {
  for (int i = 0; i < 5; ++i) launcher_.benchmarks["noisy" + std::to_string(i)] = scattered(1e-3, 1.03, 0.07);
  Request request;
  request.measuring.time_limit_s = 110 * ScriptedLauncher::pair_s;  // The first looks take 64 pairs.
  std::size_t pairs_until_confirmed = 0;
  launcher_.benchmarks["slower"] = [&, times = scattered(1e-3, 1.07, 0.02)](std::size_t pair) {
    pairs_until_confirmed = launcher_.pairs;
    return times(pair);
  };
  EXPECT_EQ(verdict(compare(request), "slower").confirmed, true);
  EXPECT_EQ(pairs_until_confirmed, 64u + 12);
}

// Starting a process takes as long as measuring 60 benchmarks. If each benchmark were charged only its share of that
// time, many would be started but none decided.
TEST_F(Sessions, DecideASlowStartingSuiteWithinAShortLimit) {
  for (int i = 0; i < 30; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1);
  launcher_.start_s = 8;
  launcher_.takes_s = 0.13;
  Request request;
  request.measuring.time_limit_s = 120;
  for (const Verdict& v : compare(request).verdicts)
    EXPECT_EQ(v.verdict, "same") << v.series.benchmark << v.note.text();
}

TEST_F(Sessions, FindALargeChangeAmongManyWithinAShortLimit) {
  // b9 is the last one by name, so that it isn't measured just because it comes early in the list.
  for (const int benchmarks : {50, 70}) {
    launcher_ = {};
    for (int i = 0; i < benchmarks; ++i)
      launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, i == 9 ? 4 : 1);
    launcher_.calibration_s = 0.03;
    launcher_.takes_s = 0.13;  // with a single core
    launcher_.usual_s = 0.06;
    launcher_.longer = {{"b9", 2.5}};
    Request request;
    request.measuring.time_limit_s = 20;
    const ComparisonResult result = compare(request);
    EXPECT_EQ(verdict(result, "b9").verdict, "slower") << benchmarks;
    EXPECT_THAT(result.session.conclusion.headline, HasSubstr("b9 takes 4.0 times as long"));
  }
}

// Only Google Benchmark can be made to measure so briefly that there's time for a pair of each benchmark.
TEST_F(Sessions, FindALargeChangeAmongManyByCalibration) {
  for (int i = 0; i < 50; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, i == 9 ? 4 : 1);
  launcher_.reads_wall_clock = true;
  launcher_.calibration_s = 0.055;
  launcher_.takes_s = 0.2;
  Request request;
  request.measuring.time_limit_s = 20;
  EXPECT_EQ(verdict(compare(request), "b9").verdict, "slower");
}

TEST_F(Sessions, ReportALargeChangeEvenWithoutTimeToDecideIt) {
  const auto compare_in = [&](double limit_s) {
    launcher_ = {};
    for (int i = 0; i < 10; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, i == 9 ? 4 : 1);
    launcher_.reads_wall_clock = true;
    launcher_.start_s = 1;
    launcher_.calibration_s = 0.25;
    launcher_.takes_s = 2;
    Request request;
    request.measuring.time_limit_s = limit_s;
    return compare(request);
  };
  EXPECT_THAT(compare_in(30).session.conclusion.headline, HasSubstr("b9 takes 4.0 times as long (not confirmed)"));
  const ComparisonResult too_short = compare_in(3);
  EXPECT_THAT(verdict(too_short, "b9").note.text(), HasSubstr("took 4.0 times as long in a single run"));
  EXPECT_FALSE(verdict(too_short, "b9").change.has_value()) << "a trial is no measurement";
  EXPECT_EQ(verdict(too_short, "b1").note.text(), "not measured, because time ran out; allow more time");
}

TEST_F(Sessions, DecideSomeIfCalibrationUnderestimatesTheCost) {
  for (int i = 0; i < 40; ++i) launcher_.benchmarks["b" + std::to_string(i)] = scattered(1e-3, 1);
  launcher_.predicted_fraction = 0.3;  // as on a busy machine
  Request request;
  request.measuring.time_limit_s = 100 * ScriptedLauncher::pair_s;
  const ComparisonResult result = compare(request);
  const auto decided = std::count_if(result.verdicts.begin(), result.verdicts.end(),
                                     [](const Verdict& v) { return v.verdict == VerdictKind::same; });
  EXPECT_GE(decided, 4) << "of the 6 that there is time for";
}

}  // namespace
}  // namespace harness
