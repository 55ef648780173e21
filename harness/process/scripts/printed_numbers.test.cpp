#include "harness/process/scripts/printed_numbers.h"

#include <gtest/gtest.h>

#include <fstream>

#include "harness/support/error.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

SuiteSpec metric_suite(PrintedNumbers numbers = {}) {
  SuiteSpec spec;
  spec.name = "train";
  spec.kind = SuiteKind::metric;
  spec.numbers = std::move(numbers);
  return spec;
}

Outcome outcome_printing(const std::string& output, const std::string& errors = "") {
  Outcome outcome;
  outcome.output = output;
  outcome.errors = errors;
  return outcome;
}

double number(const SuiteSpec& spec, const Outcome& outcome, std::size_t which = 0) {
  return printed_number(spec, benchmarks_of_numbers(spec).at(which), outcome);
}

std::string number_error(const SuiteSpec& spec, const Outcome& outcome) {
  try {
    number(spec, outcome);
  } catch (const std::runtime_error& error) {
    return error.what();
  }
  return "";
}

TEST(PrintedNumbers, ComeFromTheLastMetricLine) {
  EXPECT_EQ(number(metric_suite(), outcome_printing("step 1\nMETRIC loss=2.5\nMETRIC loss=-1.25e-1\r\nbye\n")), -0.125);
  EXPECT_EQ(number(metric_suite(), outcome_printing("", "  METRIC bytes = 183240 \n")), 183240);
}

TEST(PrintedNumbers, AreJudgedOnlyIfTheyHaveADirection) {
  const SuiteSpec spec = metric_suite({.all = {{"loss", Better::less}, {"speed", Better::more}}});
  const std::vector<Benchmark> benchmarks = benchmarks_of_numbers(spec);
  ASSERT_EQ(benchmarks.size(), 2u);
  EXPECT_EQ(benchmarks[1].name, "train/speed");
  EXPECT_EQ(benchmarks[1].metrics.at(0).better, Better::more);
  EXPECT_TRUE(benchmarks[1].metrics.at(0).judged);
  EXPECT_FALSE(benchmarks_of_numbers(metric_suite()).at(0).metrics.at(0).judged) << "nobody said which way is better";
  EXPECT_EQ(number(spec, outcome_printing("METRIC speed=7\nMETRIC hits=9\nMETRIC loss=3\n"), 1), 7);
}

TEST(PrintedNumbers, CanBeFoundByAPattern) {
  const SuiteSpec spec = metric_suite({.pattern = R"(tokens/s: (\S+))", .unit = "tokens/s"});
  EXPECT_EQ(number(spec, outcome_printing("tokens/s: 11\nwarm: 3\ntokens/s: 1520.5 (best)\n")), 1520.5);
  EXPECT_EQ(benchmarks_of_numbers(spec).at(0).metrics.at(0).unit, "tokens/s");
  EXPECT_EQ(number_error(spec, outcome_printing("tokens: 11\n")),
            R"(no line matches the pattern tokens/s: (\S+); its last line is: tokens: 11)");
}

TEST(PrintedNumbers, AreReadAsATerminalShowsThem) {
  for (const char* output : {"50%\r100%\rMETRIC loss=0.5\n", "\x1b[32mMETRIC loss=\x1b[1m0.5\x1b(B\x1b[m\n",
                             "METRIC loss=0.777\rMETRIC loss=0.5", "METRIC loss=9\n\r 50%|##  |METRIC loss=0.5\n",
                             "INFO:root:METRIC loss=0.5\nprints METRIC name=value\nBIOMETRIC id=7\n"})
    EXPECT_EQ(number(metric_suite(), outcome_printing(output)), 0.5) << output;
  const SuiteSpec spec = metric_suite({.pattern = R"(loss: (\S+))"});
  for (const char* output : {"\rloss: 8 \rloss: 4.25 \rloss: 2 \n", "loss: 8 loss: 4 loss: 2\n", "loss: 8\b4\b2\n",
                             "loss: \x1b[31m2\x1b[0m\r\x1b[K", "loss: 2 val_loss: 3\n"})
    EXPECT_EQ(number(spec, outcome_printing(output)), 2) << output;
}

TEST(PrintedNumbers, AreFoundAnywhereInALongLine) {
  EXPECT_EQ(
      number(metric_suite(), outcome_printing("METRIC loss=9\n" + std::string(100'000, '.') + "METRIC loss=0.5\n")),
      0.5);
  const SuiteSpec spec = metric_suite({.pattern = R"(([0-9.]+) tokens/s)"});
  for (const std::size_t edge : {2000U, 3000U}) {
    for (std::size_t after = edge - 17; after < edge + 2; ++after) {
      std::string line(1500, '#');
      line.append(" 1520.5 tokens/s").append(after, '#');
      EXPECT_EQ(number(spec, outcome_printing("11 tokens/s\n" + line)), 1520.5) << after;
    }
  }
  EXPECT_EQ(number(metric_suite({.pattern = R"(^(\d)\d)"}), outcome_printing("12" + std::string(9000, '3'))), 1);
}

TEST(PrintedNumbers, AreKeptInBaseUnits) {
  const SuiteSpec spec = metric_suite({.unit = "ms"});
  EXPECT_DOUBLE_EQ(number(spec, outcome_printing("METRIC t=12.5\n")), 0.0125);
  EXPECT_EQ(benchmarks_of_numbers(spec).at(0).metrics.at(0).kind, MetricKind::time);
  EXPECT_EQ(benchmarks_of_numbers(spec).at(0).metrics.at(0).unit, "s");
  EXPECT_EQ(benchmarks_of_numbers(metric_suite({.unit = "KiB"})).at(0).metrics.at(0).kind, MetricKind::bytes);
  EXPECT_EQ(benchmarks_of_numbers(metric_suite()).at(0).metrics.at(0).kind, MetricKind::count);
}

TEST(PrintedNumbers, AreRejectedWithAReasonIfInvalid) {
  EXPECT_EQ(number_error(metric_suite(), outcome_printing("METRIC loss=nan\n")),
            "its number is nan, which isn't a finite number");
  EXPECT_EQ(number_error(metric_suite(), outcome_printing("METRIC loss=inf\n")),
            "its number is inf, which isn't a finite number");
  EXPECT_EQ(number_error(metric_suite(), outcome_printing("METRIC loss=none\n")),
            "its number is 'none', which isn't a number");
  EXPECT_EQ(number_error(metric_suite(), outcome_printing("METRIC loss=\n")), "its number is '', which isn't a number");
  EXPECT_NE(number_error(metric_suite(), outcome_printing("METRIC loss=1,234\n")).find("',234' isn't part of a number"),
            std::string::npos);
  EXPECT_NE(number_error(metric_suite(), outcome_printing("METRIC t=12 ms\n")).find("unit = \"ms\""),
            std::string::npos);
  EXPECT_EQ(number_error(metric_suite(), outcome_printing("done\n")),
            "it printed no line such as METRIC loss=2.31; its last line is: done");
  EXPECT_NE(
      number_error(metric_suite(), outcome_printing("METRIC a=1\nMETRIC b=2\n")).find("better = { a = \"less\" }"),
      std::string::npos);
  EXPECT_EQ(number_error(metric_suite({.all = {{"c", Better::less}}}), outcome_printing("METRIC a=1\nMETRIC b=2\n")),
            "it printed no METRIC c, only a, b");
}

TEST(PrintedNumbers, ParseDirectionsFromArguments) {
  EXPECT_EQ(parse_number_directions({"more"}).at(0).better, Better::more);
  EXPECT_EQ(parse_number_directions({"loss=less", "speed=more"}).at(1).name, "speed");
  EXPECT_FALSE(parse_number_directions({}).at(0).better);
  EXPECT_THROW(parse_number_directions({"fewer"}), Error);
  EXPECT_THROW(parse_number_directions({"less", "more"}), Error);
}

// Launches a real program, and follows it from its command to its samples.
TEST(PrintedNumbers, BecomeTheMainMetricOfALaunch) {
  const TemporaryFolder folder;
  std::ofstream(folder.path + "/train.sh") << "echo METRIC loss=2.31\necho METRIC speed=80\n";
  SuiteSpec spec = metric_suite({.all = {{"loss", Better::less}, {"speed", Better::more}}, .is_exact = true});
  spec.command = {"sh", folder.path + "/train.sh"};
  const Listing listing = list_suite(spec);
  LaunchRequest request;
  request.benchmarks = listing.benchmarks;
  const PreparedLaunch prepared(spec, listing, request);
  const std::vector<Launch> launches = prepared.finish_each(run(prepared.command(), prepared.limits()));
  ASSERT_EQ(launches.size(), 2u);
  ASSERT_EQ(launches[1].failure, "");
  const auto primary = std::ranges::find_if(launches[1].samples, [](const Sample& s) { return s.series.primary; });
  ASSERT_NE(primary, launches[1].samples.end());
  EXPECT_EQ(primary->values, std::vector{80.0});
  EXPECT_EQ(primary->series.benchmark, "train/speed");
  EXPECT_EQ(primary->series.better, Better::more);
  EXPECT_TRUE(primary->series.exact);
}

TEST(PrintedNumbers, AreReadFromBothStreamsInOrder) {
  const auto launched = [](const std::string& script) {
    SuiteSpec spec = metric_suite();
    spec.command = {"sh", "-c", "echo METRIC loss=1"};
    const Listing listing = list_suite(spec);
    spec.command.back() = script;
    LaunchRequest request;
    request.benchmarks = listing.benchmarks;
    const PreparedLaunch prepared(spec, listing, request);
    return prepared.finish(run(prepared.command(), prepared.limits()));
  };
  for (const char* script :
       {"echo METRIC loss=9; echo METRIC loss=2 >&2", "echo METRIC loss=9 >&2; echo METRIC loss=2",
        "echo METRIC loss=2 >&2; yes log line | head -n 20000 >&2", "printf '\\r50%%' >&2; echo METRIC loss=2"}) {
    const Launch launch = launched(script);
    ASSERT_EQ(launch.failure, "") << script;
    EXPECT_EQ(launch.samples.back().values, std::vector{2.0}) << script;
  }
  EXPECT_EQ(launched("echo begun; echo no data >&2; exit 3").failure, "it ended with exit code 3: no data");
}

}  // namespace
}  // namespace harness
