// Runs whole gates on one benchmark, whose counters the tests make up.
#include <gmock/gmock.h>

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <random>

#include "harness/compare/metrics/reported_metric.h"
#include "harness/compare/testing.h"

namespace harness {
namespace {

using Counters = std::map<std::string, double>;

class DeclaredMetrics : public Sessions {
 protected:
  DeclaredMetrics() {
    launcher_.takes_s = 0.2;
    launcher_.benchmarks["shop"] = scattered(1e-5, 1);
    sides_.policy.fail_on = {Shown::slower, Shown::failed};
    sides_.policy.metrics = {Metric::time, Metric::declared};
    for (Version* version : {&sides_.base, &sides_.head}) version->suites[0].long_run_s = SuiteSpec().long_run_s;
  }
  void declare(const MetricInfo& metric) {
    for (Version* version : {&sides_.base, &sides_.head}) version->suites[0].metrics.push_back(metric);
  }
  // Declares one metric, whose value depends on the version and the number of calls.
  void report(const MetricInfo& metric, const std::function<double(bool is_head, double calls)>& value) {
    for (Version* version : {&sides_.base, &sides_.head}) version->suites[0].metrics = {metric};
    launcher_.counters = [=](std::size_t side, double calls) {
      return Counters{{metric.name, value(side == 1, calls)}};
    };
  }
  ComparisonResult gate_metrics() {
    launcher_.paired_tasks.clear();
    Request request{.kind = SessionKind::gate, .find_causes = false};
    request.measuring.seed = random_() >> 1;
    request.measuring.time_limit_s = budget_s_;
    return compare(request, sides_);
  }
  Verdict metric_row() {
    result_ = gate_metrics();
    const auto row = std::ranges::find_if(result_.verdicts, [](const Verdict& v) { return !v.series.primary; });
    return row == result_.verdicts.end() ? Verdict() : *row;
  }
  std::string findings() const {
    std::string text;
    for (const Finding& finding : result_.findings) text += finding.code + " " + finding.text + "\n";
    return text;
  }
  // Returns how many gates don't exit with 0, although their noisy metrics haven't changed.
  int red_gates(int gates, int metrics, const std::function<double()>& value) {
    for (Version* version : {&sides_.base, &sides_.head}) version->suites[0].metrics.clear();
    for (int i = 0; i < metrics; ++i) declare({.name = "m" + std::to_string(i)});
    launcher_.counters = [&](std::size_t, double) {
      Counters counters;
      for (const MetricInfo& metric : sides_.base.suites[0].metrics) counters[metric.name] = value();
      return counters;
    };
    int red = 0;
    for (int gate = 0; gate < gates; ++gate) {
      const ComparisonResult result = gate_metrics();
      red += result.exits == std::vector{Exit::ok} ? 0 : 1;
      for (const Verdict& v : result.verdicts) {
        if (v.withholds || v.verdict == VerdictKind::slower)
          std::printf("%s: %s\n", std::string(v.verdict).c_str(), v.note.text().c_str());
      }
    }
    std::printf("%d of %d gates are red\n", red, gates);
    return red;
  }
  double normal(double deviation) { return std::normal_distribution<>(0, deviation)(random_); }
  double between(double low, double high) {
    return low * std::pow(high / low, std::uniform_real_distribution<>()(random_));
  }
  double heavy_tailed() { return std::student_t_distribution<>(4)(random_); }

  VersionPair sides_ = sides_of("suite", "");
  std::optional<double> budget_s_;
  ComparisonResult result_;
  std::mt19937_64 random_{1};
};

TEST_F(DeclaredMetrics, QuietOnesNeedNoFurtherPair) {
  EXPECT_EQ(red_gates(1, 50, [&] { return 100 + normal(0.1); }), 0);
  EXPECT_EQ(launcher_.paired_tasks.size(), 4u);
  report({.name = "errors"}, [](bool, double) { return 0; });
  EXPECT_EQ(metric_row().verdict, "same");
  EXPECT_EQ(launcher_.paired_tasks.size(), 4u);
}

TEST_F(DeclaredMetrics, NoiseBlocksNoGateAndSharesItsPairs) {
  EXPECT_EQ(red_gates(6, 30, [&] { return 100 * std::exp(normal(0.15)); }), 0);
  EXPECT_LE(launcher_.paired_tasks.size(), 200u);
}

// scripts/weekly runs these three, and docs/validation.md quotes the last two. With 100 metrics, noise may fail 1 % of
// gates, which is the rate that the rule is designed for.
TEST_F(DeclaredMetrics, DISABLED_WeeklyFalseAlarms) {
  for (const double noise : {3.0, 10.0}) EXPECT_LE(red_gates(600, 30, [&] { return 100 + normal(noise); }), 3) << noise;
}
TEST_F(DeclaredMetrics, DISABLED_WeeklyRedGatesWithSkewedNoise) {
  EXPECT_LE(red_gates(500, 100, [&] { return 100 * std::exp(normal(0.15)); }), 5);
}
TEST_F(DeclaredMetrics, DISABLED_WeeklyRedGatesWithHeavyTails) {
  EXPECT_LE(red_gates(500, 100, [&] { return 100 + 10 * heavy_tailed(); }), 5);
}

TEST_F(DeclaredMetrics, TwiceTheToleranceIsFound) {
  report({.name = "heap"}, [&](bool is_head, double) { return (is_head ? 110 : 100) + 2 * heavy_tailed(); });
  int found = 0;
  for (int i = 0; i < 50; ++i) {
    const Verdict row = metric_row();
    EXPECT_NE(row.verdict, "same");
    found += row.verdict == VerdictKind::slower ? 1 : 0;
  }
  EXPECT_GE(found, 49);
}

TEST_F(DeclaredMetrics, OutliersInBothVersionsHideNoDoubling) {
  report({.name = "tokens"},
         [&](bool is_head, double) { return (is_head ? 200 : 100) * (random_() % 100 < 15 ? 4 : 1) + normal(1); });
  int found = 0;
  std::string misses;
  for (int i = 0; i < 100; ++i) {
    const Verdict row = metric_row();
    found += row.verdict == VerdictKind::slower ? 1 : 0;
    if (row.verdict != VerdictKind::slower) misses += std::to_string(row.pairs) + " pairs: " + row.note.text() + "\n";
  }
  EXPECT_GE(found, 95) << misses;
}

TEST_F(DeclaredMetrics, HaveADirection) {
  for (const double hits : {50, 200}) {
    report({.name = "hits", .better = Better::more},
           [&](bool is_head, double) { return (is_head ? hits : 100) + normal(0.1); });
    const Verdict row = metric_row();
    EXPECT_EQ(row.verdict, hits < 100 ? "slower" : "faster");
    EXPECT_NEAR(*row.change, 100 - hits, 1);
    EXPECT_NEAR(*row.head_median, hits, 1);
  }
}

// Users have two ways to set it: a counter declares it, and a size may also get it from an override in bench.toml.
TEST_F(DeclaredMetrics, NearZeroOnlyTheLeastChangeCounts) {
  const MetricInfo counter = {.name = "retries", .least_change = 100}, size = {.name = "growth", .unit = "B"};
  sides_.policy.overrides = {
      {.benchmarks = "*", .lane = "", .minimum = parse_minimum("100B", "minimum"), .metric = size.name}};
  for (const MetricInfo& metric : {counter, size}) {
    launcher_.listed_metrics = {metric};
    for (const double base : {-5.0, 0.0, 5.0}) {
      for (const double head : {30.0, 200.0}) {
        report(metric, [&](bool is_head, double) { return (is_head ? head : base) + heavy_tailed(); });
        EXPECT_EQ(metric_row().verdict, head < 100 ? "same" : "slower") << metric.name << " " << base << " " << head;
      }
    }
  }
}

TEST_F(DeclaredMetrics, ALongPairIsNotOutvoted) {
  report({.name = "misses"}, [](bool is_head, double calls) { return is_head && calls > 10'000 ? 100 : 1; });
  const Verdict row = metric_row();
  EXPECT_EQ(row.verdict, "slower");
  EXPECT_DOUBLE_EQ(*row.head_median, 100);
  EXPECT_THAT(row.note.text(), testing::HasSubstr("long runs"));
  sides_.policy.metrics = {Metric::time};
  EXPECT_EQ(metric_row().series.metric, "time") << "it has no row";
  EXPECT_THAT(findings(), testing::HasSubstr("N082 misses"));
}

TEST_F(DeclaredMetrics, LongPairsJudgeOneThatDependsOnTheLength) {
  // The first calls have most misses, and hide that later ones have three times as many.
  report({.name = "misses"}, [](bool is_head, double calls) { return calls < 10'000 ? 100 : is_head ? 3 : 1; });
  const Verdict row = metric_row();
  EXPECT_EQ(row.verdict, "slower");
  EXPECT_THAT(row.note.text(), testing::HasSubstr("depends on a run's length"));
}

// Each round draws a kind of figure, a change of speed, a tool, and whether the figure has doubled.
TEST_F(DeclaredMetrics, SpeedNeverChangesAVerdictAndADoublingIsAlwaysFound) {
  for (int round = 0; round < 90; ++round) {
    const double fixed = between(1e3, 1e6), capacity = between(100, 4000), time_ratio = between(0.05, 20);
    const std::vector<std::pair<const char*, std::function<double(double calls, double factor)>>> shapes = {
        {"sum", [](double calls, double factor) { return 3 * factor * calls; }},
        {"level", [=](double, double factor) { return factor * fixed; }},
        {"fixed_and_sum", [=](double calls, double factor) { return factor * (fixed + calls); }},
        {"cache", [=](double calls, double factor) { return std::min(calls, factor * capacity); }},
        {"p99-ns", [=](double calls, double factor) { return fixed * (calls >= 100 ? factor : 0.1); }}};
    const auto& shape = shapes[std::size_t(round) % shapes.size()];
    const int tool = round / 5 % 3;  // It has fixed iterations, takes their number, or only takes a time.
    const bool has_doubled = round / 15 % 2 == 1;
    const double noise = random_() % 2 == 0 ? 0 : 0.01;
    launcher_.benchmarks["shop"] = scattered(1e-5, time_ratio);
    launcher_.accepts_iterations = tool == 1;
    launcher_.run_length = nullptr;
    if (tool > 0) launcher_.run_length = [&](double asked_s) { return asked_s * std::exp(normal(0.03)); };
    report({.name = shape.first}, [&](bool is_head, double calls) {
      return shape.second(calls, is_head && has_doubled ? 2 : 1) * (1 + noise * normal(1));
    });
    const Verdict row = metric_row();
    SCOPED_TRACE(testing::Message() << "round " << round << ": " << shape.first << ", tool " << tool << ", "
                                    << time_ratio << " times the time; " << row.note.text());
    EXPECT_EQ(row.verdict, has_doubled ? "slower" : "same");
    if (shape.first == std::string("cache")) continue;  // A short run may only fill a part of it.
    EXPECT_NEAR(row.head_median.value_or(0) / row.base_median.value_or(0), has_doubled ? 2 : 1, 0.2);
  }
}

// Each round also draws a setup that's up to 3,000 times as long as the timed part of its call.
TEST_F(DeclaredMetrics, UntimedSetupNeverChangesAVerdict) {
  launcher_.run_length = [&](double asked_s) { return asked_s * std::exp(normal(0.01)); };
  for (int round = 0; round < 24; ++round) {
    const int tool = round % 3;  // It's Go, or Google Benchmark with or without a number of iterations.
    const bool has_doubled = round / 3 % 2 == 1, is_sum = round / 6 % 2 == 1;
    const double time_ratio = between(tool == 0 ? 1 : 0.5, 2);  // A faster Go benchmark would be run for real.
    for (Version* version : {&sides_.base, &sides_.head})
      version->suites[0].kind = tool == 0 ? SuiteKind::go : SuiteKind::benchmark;
    launcher_.accepts_iterations = tool == 1;
    launcher_.benchmarks["shop"] = scattered(1e-5, time_ratio);
    launcher_.untimed_s = between(1e-4, 3e-2);
    report({.name = "misses"}, [&](bool is_head, double calls) {
      return (is_head && has_doubled ? 2 : 1) * (is_sum ? calls : 100) * (1 + normal(0.01));
    });
    const Verdict row = metric_row();
    SCOPED_TRACE(testing::Message() << "round " << round << ": tool " << tool << ", " << time_ratio
                                    << " times the time, " << launcher_.untimed_s << " s untimed; " << row.note.text()
                                    << "; " << result_.session.conclusion.headline);
    EXPECT_EQ(row.verdict, has_doubled ? "slower" : "same");
  }
}

// Each round draws a budget, which ends anywhere from the first pair to the confirmation.
TEST_F(DeclaredMetrics, ABudgetThatRunsOutLosesNoPair) {
  launcher_.takes_s = 1;
  sides_.policy.metrics = {Metric::time};  // Then all pairs are those of the time.
  int cut_short = 0;
  for (int round = 0; round < 60; ++round) {
    const double factor = round % 2 == 0 ? 1 : 1.18;
    budget_s_ = between(18, 45);
    launcher_.benchmarks["shop"] = [&](std::size_t) { return std::pair(1e-5, 1e-5 * factor * (1 + normal(0.03))); };
    report({.name = "misses"}, [](bool, double) { return 100; });
    result_ = gate_metrics();
    const Verdict time = *std::ranges::find_if(result_.verdicts, [](const Verdict& v) { return v.series.primary; });
    const std::int64_t pairs = time.pairs + time.fresh_pairs.value_or(0);
    SCOPED_TRACE(testing::Message() << "round " << round << ": " << pairs << " pairs; " << time.note.text());
    if (!time.confirmed.value_or(false) && time.verdict != VerdictKind::same) {
      EXPECT_EQ(pairs, std::ssize(launcher_.paired_tasks));
    }
    if (factor == 1 || pairs >= 8) {
      EXPECT_EQ(time.verdict == VerdictKind::slower, factor > 1);
    }
    if (factor > 1) {
      EXPECT_NE(result_.exits.front(), Exit::ok);
    }
    cut_short += time.verdict == VerdictKind::slower && time.confirmed == false ? 1 : 0;
  }
  EXPECT_GT(cut_short, 0) << "no budget ended during a confirmation";
}

TEST_F(DeclaredMetrics, OurOwnTimeoutIsNotTheOldVersionsFailure) {
  report({.name = "misses"}, [](bool is_head, double) { return is_head ? 200 : 100; });
  const auto counters = launcher_.counters;
  launcher_.counters = [&](std::size_t side, double calls) {
    if (launcher_.paired_tasks.size() == 4 && side == 1) launcher_.untimed_s = 10;  // That's the time's last pair.
    return counters(side, calls);
  };
  EXPECT_EQ(metric_row().verdict, "unsure");
  EXPECT_EQ(result_.exits, std::vector{Exit::no_verdict});
  EXPECT_THAT(result_.session.conclusion.headline,
              testing::HasSubstr("shop [misses]: swarmperf stopped the run of both versions: it did not end within"));
}

TEST_F(DeclaredMetrics, AToolThatIgnoresTheTimeGetsNoVerdictFromAGuess) {
  launcher_.run_length = [](double) { return 0.1; };
  for (const double time_ratio : {0.4, 2.5}) {
    launcher_.benchmarks["shop"] = scattered(1e-5, time_ratio);
    report({.name = "misses"}, [](bool, double calls) { return 1000 + calls; });
    Verdict row = metric_row();
    EXPECT_EQ(row.verdict, "unsure");
    EXPECT_THAT(row.note.text(), testing::HasSubstr("times as many calls"));
    report({.name = "misses"}, [](bool is_head, double) { return is_head ? 1000 : 100; });
    row = metric_row();
    EXPECT_EQ(row.verdict, "slower") << "no number of calls explains ten times as many";
    EXPECT_THAT(row.note.text(), testing::HasSubstr("assumes"));
  }
}

TEST_F(DeclaredMetrics, MayBeZeroOrInfiniteOrChangeByOrdersOfMagnitude) {
  const std::vector<double> values = {0, 1e-9, 100, 1e15, HUGE_VAL};
  for (const Better better : {Better::less, Better::more}) {
    for (const double base : values) {
      for (const double head : values) {
        report({.name = "ratio", .better = better},
               [&](bool is_head, double) { return (is_head ? head : base) * (1 + normal(0.001)); });
        const Verdict row = metric_row();
        SCOPED_TRACE(testing::Message() << base << " to " << head << "; " << row.note.text());
        EXPECT_EQ(row.verdict, base == head ? "same" : (head > base) == (better == Better::less) ? "slower" : "faster");
        if (std::isinf(head)) {
          EXPECT_EQ(row.head_median, HUGE_VAL);
        } else {
          EXPECT_NEAR(row.head_median.value_or(-1), head, 0.01 * head);
        }
      }
    }
  }
}

TEST_F(DeclaredMetrics, APercentileGetsEnoughCallsOrSaysSo) {
  launcher_.benchmarks["shop"] = scattered(1e-2, 1);
  report({.name = "p99-ns", .is_tail = true},
         [&](bool is_head, double calls) { return (is_head && calls >= 100 ? 350 : 100) + normal(1); });
  EXPECT_EQ(metric_row().verdict, "slower");
  EXPECT_THAT(findings(), testing::Not(testing::HasSubstr("W171")));
  launcher_.benchmarks["shop"] = scattered(0.2, 1);
  EXPECT_NE(metric_row().verdict, "slower");
  EXPECT_THAT(findings(), testing::HasSubstr("this percentile needs 100 calls"));
}

TEST_F(DeclaredMetrics, KeepTheirBenchmarkOutOfSharedProcesses) {
  launcher_.start_s = 2;
  launcher_.benchmarks["other"] = scattered(1e-5, 1);
  report({.name = "peak"}, [](bool, double) { return 100; });
  EXPECT_EQ(metric_row().verdict, "same");
  for (const Task& task : launcher_.paired_tasks) EXPECT_EQ(task.grouping, Grouping::never);
}

TEST_F(DeclaredMetrics, ACrashInTheirPairsFailsTheBenchmarkOnce) {
  report({.name = "a"}, [](bool, double) { return 0; });
  declare({.name = "b"});
  launcher_.counters = [](std::size_t side, double) {
    return Counters{{"a", 1.0 + double(side)}, {"b", 1.0 + double(side)}};
  };
  launcher_.crashes = [&](std::size_t side) { return side == 1 && launcher_.paired_tasks.size() > 4; };
  EXPECT_EQ(metric_row().verdict, "failed");
  EXPECT_EQ(result_.verdicts.size(), 2u);
  EXPECT_EQ(result_.exits.front(), Exit::benchmark);
}

TEST_F(DeclaredMetrics, AreNamedIfTheyAreNotReportedAsDeclared) {
  for (const char* name : {"mises", "errors", "retries"}) declare({.name = name});
  launcher_.counters = [&](std::size_t side, double) {
    Counters counters = {{"misses", 1}};
    if (side == 1) counters["errors"] = 500;
    if (launcher_.paired_tasks.size() == 1) counters["retries"] = 1;
    return counters;
  };
  metric_row();
  EXPECT_EQ(result_.exits, std::vector{Exit::ok});
  EXPECT_THAT(findings(), testing::HasSubstr("mises: no benchmark reports it"));
  EXPECT_THAT(findings(), testing::HasSubstr("errors: only the new version reports it, as 500"));
  EXPECT_THAT(findings(), testing::HasSubstr("retries: most runs don't report it"));
  EXPECT_THAT(result_.session.conclusion.headline,
              testing::HasSubstr("the metric retries of shop wasn't compared (most runs don't report it)"));
}

TEST_F(DeclaredMetrics, GetLongPairsWithoutTheTimeToo) {
  sides_.policy.metrics = {Metric::declared};
  report({.name = "misses"}, [](bool is_head, double calls) { return is_head && calls > 10'000 ? 100 : 1; });
  EXPECT_EQ(metric_row().verdict, "slower");
}

TEST(Percentile, NeedsCallsByItsName) {
  const std::map<std::string, double> calls = {{"p50-ns", 2},      {"P95", 20},   {"p99_ns", 100}, {"lat_p999", 1000},
                                               {"p99.9-us", 1000}, {"max-ns", 0}, {"top10", 0},    {"p100", 0}};
  for (const auto& [name, needed] : calls) EXPECT_EQ(calls_for_percentile({}, name), needed) << name;
}

}  // namespace
}  // namespace harness
