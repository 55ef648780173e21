// Tests comparisons in which a plain run shows something else than the short pairs.
#include "harness/compare/times/plain_pairs.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <cmath>
#include <string>

#include "harness/compare/testing.h"

namespace harness {
namespace {

class PlainPairSessions : public Sessions {
 protected:
  PlainPairSessions() {
    launcher_.takes_s = 0.1;
    launcher_.start_s = 0.01;
    sides_.policy.fail_on = {Shown::slower, Shown::failed};
    for (Version* version : {&sides_.base, &sides_.head}) version->suites[0].long_run_s = SuiteSpec().long_run_s;
  }
  void add_benchmarks(int count) {
    for (int i = 0; i < count; ++i) launcher_.benchmarks["suite/parse/" + std::to_string(i)] = scattered(1e-3, 1);
  }
  ComparisonResult run_gate(std::optional<double> limit_s = {}) {
    Request request{.kind = SessionKind::gate};
    request.measuring.time_limit_s = limit_s;
    return compare(request, sides_);
  }
  VersionPair sides_ = sides_of("suite", "");
};

TEST_F(PlainPairSessions, OneRunsAllBenchmarksHoweverManyThereAre) {
  add_benchmarks(60);
  EXPECT_EQ(run_gate().exits, std::vector{Exit::ok});
  EXPECT_EQ(launcher_.plain_starts, 1U);
  ASSERT_EQ(launcher_.paired_tasks.size(), 60U);
  for (const Task& task : launcher_.paired_tasks) {
    EXPECT_EQ(task.pairing, Pairing::alternate);
    EXPECT_FALSE(fits_one_core(task));
    EXPECT_EQ(task.order->benchmarks.size(), 60U);
  }
}

TEST_F(PlainPairSessions, FindARareCostInAnyParameter) {
  add_benchmarks(60);
  launcher_.plain["suite/parse/7"] = scattered(1e-3, 1.1);
  const ComparisonResult result = run_gate();
  EXPECT_EQ(verdict(result, "suite/parse/7").verdict, "slower");
  const auto is_plain = [](const Task& task) { return task.order && task.base.name == "suite/parse/7"; };
  EXPECT_EQ(std::ranges::count_if(launcher_.paired_tasks, is_plain), 1) << "long pairs alone have settled it";
}

TEST_F(PlainPairSessions, DecideIfNoOtherPairsShowTheSlowdown) {
  add_benchmarks(20);
  launcher_.benchmarks["suite/parse/3"] = scattered(1e-3, 0.7);
  for (const char* name : {"suite/parse/3", "suite/parse/7"}) launcher_.in_suite_order[name] = scattered(1e-3, 1.3);
  const ComparisonResult result = run_gate();
  EXPECT_EQ(verdict(result, "suite/parse/7").verdict, "slower");
  EXPECT_NEAR(verdict(result, "suite/parse/7").change.value_or(0), std::log(1.3), 0.01);
  EXPECT_THAT(verdict(result, "suite/parse/7").note.text(), testing::HasSubstr("judged by plain runs"));
  EXPECT_EQ(verdict(result, "suite/parse/3").verdict, "slower") << "although it's faster alone";
}

TEST_F(PlainPairSessions, OneThatWasDisturbedChangesNothing) {
  add_benchmarks(3);
  launcher_.in_suite_order["suite/parse/1"] = [](std::size_t pair) { return scattered(1e-3, pair == 0 ? 3 : 1)(pair); };
  const ComparisonResult result = run_gate();
  for (const Verdict& row : result.verdicts) EXPECT_EQ(row.verdict, "same") << row.note.text();
}

TEST_F(PlainPairSessions, FollowUpACostInSomeOfThem) {
  add_benchmarks(2);
  launcher_.in_suite_order["suite/parse/1"] = [](std::size_t pair) {
    return scattered(1e-3, pair % 5 == 0 ? 10 : 1)(pair);
  };
  EXPECT_NE(run_gate().exits, std::vector{Exit::ok});
}

TEST_F(PlainPairSessions, EachBenchmarkAlsoRunsAloneUnlessThatTakesTooLong) {
  launcher_.start_s = 2;
  const auto pairs_alone_with = [&](int benchmarks) {
    add_benchmarks(benchmarks);
    const std::vector<Launch> launches = store_->launches(run_gate().session.id);
    return std::ranges::count(launches, "apart: a pair in processes of its own", &Launch::failure) / 2;
  };
  EXPECT_EQ(pairs_alone_with(3), 3);
  EXPECT_EQ(pairs_alone_with(10), 1) << "They all belong to one function.";
  launcher_.benchmarks["suite/parse/twice"] = scattered(1e-3, 2);
  EXPECT_EQ(pairs_alone_with(10), 0) << "The gate is red in any case.";
}

TEST_F(PlainPairSessions, ThereIsNoPassWithoutOne) {
  add_benchmarks(40);
  const ComparisonResult result = run_gate(45);
  EXPECT_EQ(launcher_.plain_starts, 0U);
  EXPECT_EQ(result.exits, std::vector{Exit::no_verdict});
}

TEST_F(PlainPairSessions, GetTheirShareOfABudget) {
  add_benchmarks(4);
  for (auto& [name, times] : launcher_.benchmarks) {
    launcher_.in_suite_order[name] = times;
    times = scattered(1e-3, 1, 0.3);  // Such noise would use up any time.
  }
  run_gate(25);
  EXPECT_GE(std::ranges::count_if(launcher_.paired_tasks, [](const Task& task) { return task.order != nullptr; }), 4);
}

}  // namespace
}  // namespace harness
