// Tests which results block a gate that has `fail_on`, and how many pairs it takes for them.
#include <gtest/gtest.h>

#include <cmath>

#include "harness/compare/testing.h"

namespace harness {
namespace {

class FailOnGates : public Sessions {
 protected:
  ComparisonResult gate(std::optional<FailOn> fail_on = FailOn{Shown::slower, Shown::failed}) {
    sides_.policy.fail_on = std::move(fail_on);
    request_.measuring.seed = 1;
    return compare(request_, sides_);
  }
  static bool has(const ComparisonResult& result, const char* code) {
    return std::ranges::count(result.findings, code, &Finding::code) > 0;
  }

  VersionPair sides_ = sides_of("suite", "");
  Request request_{.kind = SessionKind::gate};
};

TEST_F(FailOnGates, NoiseIsReportedWithItsBound) {
  launcher_.benchmarks["noisy"] = scattered(1e-3, 1, 0.4);
  const ComparisonResult passed = gate();
  EXPECT_EQ(passed.exits, std::vector{Exit::ok});
  EXPECT_NE(passed.session.conclusion.headline.find("it's at most"), std::string::npos);
  EXPECT_TRUE(has(passed, "W169"));
  const ComparisonResult blocked = gate(std::nullopt);
  EXPECT_EQ(blocked.exits, std::vector{Exit::no_verdict});
  EXPECT_TRUE(blocked.needs_fail_on);
  EXPECT_EQ(gate(FailOn{Shown::unsure}).exits, std::vector{Exit::no_verdict});
  request_.strict = true;
  EXPECT_EQ(gate().exits, std::vector{Exit::no_verdict});
}

TEST_F(FailOnGates, ANoisyBenchmarkStillFails) {
  launcher_.benchmarks["noisy"] = scattered(1e-3, 1.3, 0.3);
  EXPECT_EQ(gate().exits, std::vector{Exit::regression});
}

TEST_F(FailOnGates, AnEmptyListOnlyReportsUnlessAnOverrideHasItsOwn) {
  launcher_.benchmarks["slow"] = scattered(1e-3, 2);
  launcher_.planted = 1;
  EXPECT_EQ(gate().exits, std::vector{Exit::no_verdict}) << "the self-check has failed";
  EXPECT_EQ(gate(FailOn{}).exits, std::vector{Exit::ok});
  launcher_.planted = 1.1;
  const ComparisonResult reported = gate(FailOn{});
  EXPECT_EQ(reported.exits, std::vector{Exit::ok});
  EXPECT_EQ(reported.session.conclusion.result, Result::slower);
  EXPECT_TRUE(reported.session.conclusion.headline.starts_with("Not blocking: slow"));
  sides_.policy.overrides = {{.benchmarks = "sl*", .lane = "", .fail_on = FailOn{Shown::slower}}};
  EXPECT_EQ(gate(FailOn{}).exits, std::vector{Exit::regression});
  request_.fail_on = FailOn{};
  EXPECT_EQ(gate().exits, std::vector{Exit::ok});
}

TEST_F(FailOnGates, ABenchmarkWithoutItsFirstLookBlocks) {
  launcher_.benchmarks["a"] = scattered(1e-3, 1);
  launcher_.longer["a"] = 30;
  request_.measuring.time_limit_s = 100;
  EXPECT_EQ(gate().exits, std::vector{Exit::no_verdict});
}

TEST_F(FailOnGates, ARemovalPassesUnlessAnotherBenchmarkComes) {
  for (const char* name : {"kept", "gone"}) launcher_.benchmarks[name] = scattered(1e-3, 1);
  launcher_.absent = {"gone new"};
  EXPECT_EQ(gate().session.conclusion.headline, "Gate passed: the remaining benchmark is not slower; 1 was removed");
  launcher_.benchmarks["come"] = scattered(1e-3, 1);
  launcher_.absent.insert("come old");
  const ComparisonResult renamed = gate();
  EXPECT_EQ(renamed.exits, std::vector{Exit::ok});
  EXPECT_EQ(renamed.reported, std::vector{Exit::incomparable});
}

TEST_F(FailOnGates, CheapPairsGoOnUntilTheyDecide) {
  launcher_.benchmarks["two speeds"] = [](std::size_t pair) {
    const double jitter = 1 + 0.002 * std::sin(double(pair));
    return std::pair(pair % 2 == 0 ? 1e-3 : 1.15e-3, jitter * (pair % 4 < 2 ? 1e-3 : 1.15e-3));
  };
  EXPECT_EQ(gate(std::nullopt).exits, std::vector{Exit::no_verdict});
  launcher_.takes_s = 0.02;
  const ComparisonResult cheap = gate(std::nullopt);
  EXPECT_EQ(cheap.verdicts.at(0).verdict, VerdictKind::same);
  EXPECT_GT(cheap.verdicts.at(0).pairs, 40);
}

TEST_F(FailOnGates, ExpensivePairsStopAtTwiceTheTolerance) {
  launcher_.takes_s = 10;
  launcher_.benchmarks["a"] = scattered(1e-3, 1, 0.08);
  const Verdict bounded = gate().verdicts.at(0);
  EXPECT_EQ(bounded.verdict, VerdictKind::unsure);
  EXPECT_EQ(bounded.pairs, 8);
  EXPECT_GT(gate(std::nullopt).verdicts.at(0).pairs, 8);
}

TEST_F(FailOnGates, ASecondSpeedFails) {
  launcher_.benchmarks["a"] = [](std::size_t pair) {
    return std::pair(1e-3, pair % 4 == 3 ? 1.4e-3 : 1e-3 + 1e-6 * std::sin(double(pair)));
  };
  EXPECT_EQ(gate().verdicts.at(0).verdict, VerdictKind::slower);
}

}  // namespace
}  // namespace harness
