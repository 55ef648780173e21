// Tests the requests that adapters send to the benchmark tools of compiled languages: plain runs, and rounds that
// measure several benchmarks in one process.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>

#include "harness/process/adapter.h"
#include "harness/process/suite.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

using testing::HasSubstr;

Listing fixture_listing(SuiteKind kind, SuiteSpec& spec) {
  spec.kind = kind;
  spec.command = {"python3", SWARMPERF_SOURCES "/harness/formats/adapters/fixture/tool.py", spec.kind.text()};
  return list_suite(spec);
}

// Returns the arguments that a tool gets, with a space after each.
std::string arguments_for(SuiteKind kind, AdapterRequest tool_request, std::vector<std::string> given = {"./absent"}) {
  const TemporaryFolder folder;
  tool_request.answer = folder.path + "/answer";
  Command command;
  command.arguments = std::move(given);
  adapter_of(kind).ask(tool_request, command);
  std::string all;
  for (const std::string& argument : command.arguments) all += argument + " ";
  return all;
}

std::vector<Benchmark> benchmarks_named(const std::vector<std::string>& names) {
  std::vector<Benchmark> benchmarks;
  for (const std::string& name : names) benchmarks.emplace_back().suite_name = name;
  return benchmarks;
}

// The fixtures of criterion and divan have a rare cost that doubles the mean.
TEST(PlainRuns, HaveTheMeanAsTheirOnlyValue) {
  for (const auto& [kind, mean_s] : {std::pair(SuiteKind::criterion, 80e-6),
                                     {SuiteKind::divan, 80e-6},
                                     {SuiteKind::go, 40e-6},
                                     {SuiteKind::catch2, 40e-6},
                                     {SuiteKind::jmh, 40e-6}}) {
    SuiteSpec spec;
    const Listing listing = fixture_listing(kind, spec);
    LaunchRequest request;
    request.benchmarks = {listing.benchmarks.at(1)};
    request.is_plain = true;
    const PreparedLaunch prepared(spec, listing, request);
    const Launch launch = prepared.finish(run(prepared.command(), prepared.limits()));
    ASSERT_EQ(launch.failure, "") << text_of(kind);
    EXPECT_THAT(launch.samples.at(0).values, testing::ElementsAre(testing::DoubleEq(mean_s))) << text_of(kind);
  }
}

TEST(PlainRuns, WeightNanobenchEpochsByIterations) {
  Outcome outcome;
  outcome.output = R"json({"results": [{"name": "x", "median(elapsed)": 1, "measurements":
                          [{"iterations": 3, "elapsed": 1}, {"iterations": 1, "elapsed": 5}]}]})json";
  EXPECT_EQ(adapter_of(SuiteKind::nanobench).read({.is_plain = true}, outcome).at(0).values, std::vector{2.0});
}

TEST(PlainRuns, LastForTheRequestedTime) {
  AdapterRequest tool_request = {
      .benchmarks = benchmarks_named({"a/b"}), .seconds = 0.6, .repetitions = 1, .is_plain = true};
  EXPECT_THAT(arguments_for(SuiteKind::go, tool_request), HasSubstr("-test.benchtime=500000us -test.count=1 "));
  EXPECT_THAT(arguments_for(SuiteKind::criterion, tool_request),
              HasSubstr("--quick --significance-level 1e-12 --measurement-time 0.4800 "));
  EXPECT_THAT(arguments_for(SuiteKind::criterion, tool_request, {"./absent", "--sample-size=20"}),
              testing::Not(HasSubstr("--quick")));
  EXPECT_THAT(arguments_for(SuiteKind::criterion, tool_request, {"./absent", "--quick"}),
              testing::Not(HasSubstr("--significance-level")));
  EXPECT_THAT(arguments_for(SuiteKind::catch2, tool_request), HasSubstr("--benchmark-samples 12000 "));
  const std::vector<Benchmark> large_test_case = benchmarks_named(std::vector<std::string>(200, "a/b"));
  tool_request.all = large_test_case;
  EXPECT_THAT(arguments_for(SuiteKind::catch2, tool_request), HasSubstr("--benchmark-samples 1200 "));
  EXPECT_THAT(arguments_for(SuiteKind::jmh, tool_request), HasSubstr("-i 1 -r 600ms "));
  tool_request.shares_core = true;
  EXPECT_THAT(arguments_for(SuiteKind::jmh, tool_request), HasSubstr("-i 1 -r 1200ms "));
}

TEST(Rounds, MeasureSeveralBenchmarksInOneProcess) {
  for (const SuiteKind kind : {SuiteKind::go, SuiteKind::divan, SuiteKind::criterion, SuiteKind::catch2}) {
    SuiteSpec spec;
    const Listing listing = fixture_listing(kind, spec);
    ASSERT_TRUE(listing.takes_several) << text_of(kind);
    LaunchRequest request;
    request.benchmarks = {listing.benchmarks.at(2), listing.benchmarks.at(1)};
    const PreparedLaunch prepared(spec, listing, request);
    const std::vector<Launch> launches = prepared.finish_each(run(prepared.command(), prepared.limits()));
    EXPECT_DOUBLE_EQ(launches.at(0).samples.at(0).values.at(0), 900e-9) << text_of(kind);
    EXPECT_DOUBLE_EQ(launches.at(1).samples.at(0).values.at(0), 40e-6) << text_of(kind);
  }
}

TEST(Rounds, ReadTheResultsOfAProcessOnce) {
  const TemporaryFolder folder;
  const AdapterRequest tool_request = {.benchmarks = benchmarks_named({"a", "b", "c"}),
                                       .answer = folder.path + "/answer"};
  int reads = 0;
  Adapter adapter = adapter_of(SuiteKind::go);
  adapter.read = [&](const AdapterRequest&, const Outcome&) {
    ++reads;
    std::vector<Sample> samples;
    for (const Benchmark& b : tool_request.benchmarks) samples.emplace_back().series.benchmark = b.suite_name;
    return samples;
  };
  Outcome outcome;
  outcome.exit = 0;
  for (const Benchmark& b : tool_request.benchmarks)
    EXPECT_EQ(adapted_samples(adapter, tool_request, std::span(&b, 1), outcome).size(), 1u);
  EXPECT_EQ(reads, 1);
}

TEST(Catch2Suites, SpendLittleTimeOnUnrequestedBenchmarks) {
  const std::vector<Benchmark> all = benchmarks_named({"t/a", "t/b", "t/c", "t/d", "t/e", "u/a"});
  const auto arguments_with = [&](std::size_t index, double seconds) {
    return arguments_for(SuiteKind::catch2, {.benchmarks = {all[index]}, .seconds = seconds, .all = all});
  };
  EXPECT_THAT(arguments_with(5, 0.06), HasSubstr("--benchmark-samples 1200 --benchmark-warmup-time 10 "));
  EXPECT_THAT(arguments_with(5, 0.0075), HasSubstr("--benchmark-samples 150 --benchmark-warmup-time 1 "));
  EXPECT_THAT(arguments_with(0, 0.06), HasSubstr("--benchmark-samples 300 --benchmark-warmup-time 2 "));
}

TEST(GoSuites, SelectEachBenchmarkByARegexAlternative) {
  EXPECT_THAT(arguments_for(SuiteKind::go, {.benchmarks = benchmarks_named({"B/x/y", "C", "A/y", "B/x"})}),
              HasSubstr("-test.bench=^C$|^A$/^y$|^B$/^x$ "));
  SuiteSpec spec;
  setenv("OLD_GO", "1", 1);
  EXPECT_FALSE(fixture_listing(SuiteKind::go, spec).takes_several);
  unsetenv("OLD_GO");
}

// A single sample would measure only the first call, which includes all lazy initialisation.
TEST(DivanSuites, GetSeveralSamplesEvenIfDivanStartsSlowly) {
  std::vector<Benchmark> benchmarks = benchmarks_named({"m::a"});
  benchmarks[0].about_s = 0.005;
  EXPECT_THAT(arguments_for(SuiteKind::divan, {.benchmarks = benchmarks, .seconds = 0.01}),
              HasSubstr(" --max-time=1.5100 --sample-count=3 "));
  benchmarks[0].about_s = 1;
  EXPECT_THAT(arguments_for(SuiteKind::divan, {.benchmarks = benchmarks, .seconds = 0.01}),
              HasSubstr(" --max-time=0.0700 "));
}

TEST(DivanSuites, SetThreadCountsOnlyIfEveryNameHasOne) {
  const auto arguments_with = [](const std::vector<std::string>& names) {
    return arguments_for(SuiteKind::divan, {.benchmarks = benchmarks_named(names), .seconds = 0.01});
  };
  EXPECT_THAT(arguments_with({"m::a::t=1", "m::a::t=4", "m::b::t=1"}),
              testing::EndsWith(" --threads=1,4 --exact m::a m::b "));
  EXPECT_THAT(arguments_with({"m::a::t=1", "m::c"}), testing::EndsWith(" --sample-count=100 --exact m::a m::c "));
  EXPECT_THAT(arguments_with({"m::c", "m::a"}), HasSubstr(" --sortr=kind "));
}

}  // namespace
}  // namespace harness
