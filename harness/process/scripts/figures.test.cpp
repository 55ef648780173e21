#include "harness/process/scripts/figures.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <random>

#include "harness/process/scripts/figure_pattern.h"

namespace harness {
namespace {

std::string described(const std::vector<ScriptFigure>& figures) {
  std::string text;
  for (const ScriptFigure& figure : figures) {
    const Reading& best = figure.readings.at(0);
    text += fmt::format("{}{} = {:.8g} {}", text.empty() ? "" : "; ", figure.name, best.value, best.unit);
  }
  return text;
}

std::string results_of(const std::string& output) { return described(likely_results(script_figures(output))); }

std::string by_pattern(const std::string& pattern, const std::string& output) {
  return described(figures_by_pattern(parse_figure_pattern(pattern), output));
}

TEST(ScriptFigures, AreReadFromLines) {
  const std::pair<const char*, const char*> cases[] = {
      {"parse large: 12.4 ms", "parse large = 12.4 ms"},
      {"insert: 900 ops/s\r", "insert = 900 ops/s"},
      {"index 1000000 points: 273.123ms", "index 1000000 points = 273.123 ms"},
      {"1000 searches 10%: 1.5s", "1000 searches 10% = 1.5 s"},
      {"slow: 1:02.500 (m:ss.mmm)", "slow = 62.5 s"},
      {"slow took 1m2.5s", "slow = 62.5 s"},
      {"RegExp#test x 4,161,532 ops/sec ±0.99% (59 runs sampled)", "RegExp#test = 4161532 ops/sec"},
      {"encode     1.25M ops/s", "encode = 1250000 ops/s"},
      {"encode ......... 12,4 µs per call", "encode = 12.4 µs/call"},
      {"encode: 1.204,5\u00a0ms", "encode = 1204.5 ms"},
      {"| encode | 3.5 us | 2.0 MB |", "encode = 3.5 us"},
      {"\x1b[32m✓ encode\x1b[0m: \x1b[1m3.5 ms\x1b[0m", "encode = 3.5 ms"},
      {"encode: 1 ms\rencode: 2.5 ms", "encode = 2.5 ms"},
      {"2026-01-02 10:11:12,123 encode: 3.5 ms", "encode = 3.5 ms"},
      {"marked completed in 3000ms and passed 100.00%", "marked = 3000 ms"},
      {"mistune (3.1.0) - atx: 12.25ms", "mistune (3.1.0) - atx = 12.25 ms"},
      {"parse 10 MB: 12.5 ms", "parse 10 MB = 12.5 ms"},
      {"sleep 5ms: 5.1 ms", "sleep 5ms = 5.1 ms"},
      {"parse 12 ms (min: 11 ms)", "parse = 12 ms"},
      {"parse: n=1000 min=1.2ms median=1.4ms max=9.0ms", "parse = 1.4 ms"},
      {"parse: 1.2e-05 s", "parse = 1.2e-05 s"},
      {"parse_ms=12.4", "parse_ms = 12.4 ms"},
      {"parse (ms): 12.4", "parse (ms) = 12.4 ms"},
      {"BenchmarkGet-8   \t 1000\t 1042 ns/op", "BenchmarkGet-8 = 1042 ns/op"},
      {"set (cap)      5000000 ops in 0.708 secs, 142 ns/op, 7057960 op/sec", "set (cap) = 142 ns/op"},
      {"parse: 12.4 ± 0.3 ms", "parse = 12.4 ms"},
      {"parse     12.40 ±   0.30 ms", "parse = 12.4 ms"},
      {"parse   300.000k (± 1.8%) i/s", "parse = 300000 i/s"},
      {"render: FAILED after 3 ms", ""},
      {"render: 0 failed, 3.5 ms", "render = 3.5 ms"},
      {"parse: 12.4ms +/- 0.3ms", "parse = 12.4 ms"},
      {"insert: 1 204 500 ops/s", "insert = 1204500 ops/s"},
      {"insert 1\u202f204 ops/s", "insert = 1204 ops/s"},
      {"slow: 1s 200.5ms", "slow = 1200.5 ms"},
      {"slow: 1 min 2.5 s", "slow = 62.5 s"},
      {"slow: 0:01:02.500000", "slow = 62.5 s"},
      {"insert ops/s: 900", "insert ops/s = 900 ops/s"},
      {"parse large\n  12.4 ms", "parse large = 12.4 ms"},
      {"read: 12.5 ms, write: 30.5 ms", "read = 12.5 ms; write = 30.5 ms"},
      {"small: encode=1.25ms decode=3.45ms", "small/encode = 1.25 ms; small/decode = 3.45 ms"},
      {"parse: mean 12.5 ms, std dev 0.5 ms, p99 20.5 ms", "parse = 12.5 ms"},
      {"score: 12.5 points", "score = 12.5 points"},
      {"Python 3.11.2 on x86_64, sha256s", ""},
      {"12.4 ms", ""}};
  for (const auto& [line, expected] : cases) EXPECT_EQ(results_of(line), expected) << line;
}

TEST(ScriptFigures, GetTheUnitOfTheirColumn) {
  const char* const tables[] = {
      "case         runs  min (ms)  mean (ms)\n-----------  ----\nparse large  100   11.5      12.5\n",
      "| case | stdev [ms] | time [ms] |\n|---|---|---|\n| parse large | 0.3 | 12.5 |\n",
      "name,time_ms\nparse large,12.5\n",
      "│ (index) │ name          │ ms     │\n│ 0       │ 'parse large' │ '12.5' │\n",
      "│ (index)     │ avg ms │\n│ parse large │ 12.5   │\n"};
  for (const char* table : tables) EXPECT_EQ(results_of(table), "parse large = 12.5 ms") << table;
  EXPECT_EQ(results_of("size  ops/sec\n10    1,204\n20    602\n"), "10 = 1204 ops/sec; 20 = 602 ops/sec");
  EXPECT_EQ(results_of("case  mean  ns/byte\nparse  1.25ms  3.5\n"), "parse = 1.25 ms");
  EXPECT_EQ(results_of("case  json (ms)  ours (ms)\nparse  12.5  3.5\n"), "parse = 12.5 ms; parse/ours = 3.5 ms");
  EXPECT_EQ(results_of("name  count\nparse  12\n"), "");
}

TEST(ScriptFigures, PreferTheRateBecauseTheDurationMayBeFixed) {
  EXPECT_EQ(results_of("insert: 1.00 s, 9000 ops/s"), "insert = 9000 ops/s");
  EXPECT_EQ(results_of("insert: 9000 rows in 2.0 s"), "insert = 4500 rows/s");
  EXPECT_EQ(results_of("insert: 312.5 ms (3 ops/s)"), "insert = 312.5 ms") << "That rate has too few digits.";
}

TEST(ScriptFigures, KeepTheirReadingIfItLosesADigit) {
  for (const int ns : {142, 14}) {
    const auto figures = script_figures(fmt::format("get   5000 ops in 0.708 secs, {} ns/op, 7057960 op/sec", ns));
    EXPECT_EQ(find_reading(figures, "get", "ns/op").value_or(Reading()).value, ns);
  }
}

TEST(ScriptFigures, KeepTheirUnitIfItsPrefixChanges) {
  EXPECT_EQ(find_reading(script_figures("get: 500.0 Kreq/s"), "get", "Mreq/s").value_or(Reading()).value, 0.5);
  EXPECT_EQ(find_reading(script_figures("get: 1.5 kreq/s"), "get", "req/s").value_or(Reading()).value, 1500);
  EXPECT_FALSE(find_reading(script_figures("get: 1.5 Mrows/s"), "get", "Mreq/s"));
}

TEST(ScriptFigures, AreReadFromJsonAmongOtherOutput) {
  EXPECT_EQ(
      results_of("[INFO] setup: 3 ms\n[\n {\"name\": \"a\", \"unit\": \"ms\", \"value\": 1.5},\n"
                 " {\"value\": \"2.50\", \"name\": \"b\", \"unit\": \"ops/s\", \"range\": \"3\"}\n]\ndone in 2 s\n"),
      "a = 1.5 ms; b = 2.5 ops/s");
  EXPECT_EQ(results_of(R"(results: {"node": 20, "results": [{"name": "a", "unit": "ms", "value": NaN}]})"),
            "a = nan ms");
  EXPECT_EQ(results_of("{\"name\":\"a\",\"unit\":\"s\",\"value\":1}\n{\"name\":\"a\",\"unit\":\"MB\",\"value\":2}\n"),
            "a = 1 s; a [B] = 2 MB");
  EXPECT_EQ(results_of(R"({"a": {"latency": {"value": 5}, "throughput": {"value": 7}, "hits": {"value": 9}}})"),
            "a/hits = 9 ; a = 5 ns; a/throughput = 7 ops/s");
  EXPECT_EQ(results_of(R"({"a": [{"parameters": {"n": 2}, "measures": {"latency": {"median": 5}}}]})"), "a/n=2 = 5 ns");
  EXPECT_EQ(results_of(std::string(300'000, '[') + std::string(300'000, ']')), "");
}

TEST(ScriptFigures, GetUniqueNames) {
  EXPECT_EQ(results_of("small\n  parse: 1 ms\nlarge\n  parse: 9 ms\n  print: 2 ms\n"),
            "small/parse = 1 ms; large/parse = 9 ms; print = 2 ms");
  EXPECT_EQ(results_of("== small ==\nwarming up\nparse: 1 ms\n== large ==\nparse: 9 ms\n"),
            "small/parse = 1 ms; large/parse = 9 ms");
  EXPECT_EQ(results_of("sort   100   1.5 ms\nsort   200   3.5 ms\n"), "100/sort = 1.5 ms; 200/sort = 3.5 ms");
  EXPECT_EQ(results_of("parse: 1 ms\nparse: 2 ms\n"), "parse = 1 ms; parse #2 = 2 ms");
}

// A script pads its columns and scales its units, so the same figure looks different in each run.
TEST(ScriptFigures, AreFoundWhateverTheirValuesAndTheLogAroundThem) {
  std::mt19937 random(1);
  const char* const logs[] = {"loading 3 files", "parse: 4 MB", "[warn] retry in 5 s", R"({"level": 30})", ""};
  for (int round = 0; round < 100; ++round) {
    const double value = 1 + double(random() % 9'999'000) / 1000;
    const std::string unit = random() % 2 == 0 ? "ms" : "µs", number = fmt::format("{:8.3f} {}", value, unit);
    const std::string lines[] = {"parse: " + number, "parse " + number, "| parse | " + number + " |",
                                 "parse   " + std::to_string(random()) + "  " + number};
    const std::string output = fmt::format("{}\n{}\n{}\n", logs[random() % 5], lines[random() % 4], logs[random() % 5]);
    const std::vector<ScriptFigure> figures = script_figures(output);
    const std::optional<Reading> reading = find_reading(figures, "parse", unit);
    ASSERT_TRUE(reading) << output;
    EXPECT_NEAR(reading.value_or(Reading()).value, value, 1e-6) << output;
  }
}

TEST(ScriptFigures, HaveADirectionOnlyIfTheirUnitIsClear) {
  for (const char* unit : {"ms", "ns/iter", "KiB", "B/op"}) EXPECT_EQ(direction_of_unit(unit), Better::less) << unit;
  for (const char* unit : {"ops/sec", "MB/s", "req/min", "fps"})
    EXPECT_EQ(direction_of_unit(unit), Better::more) << unit;
  for (const char* unit : {"", "%", "points", "errors/s"}) EXPECT_FALSE(direction_of_unit(unit)) << unit;
}

TEST(ScriptFigures, CanBeCapturedByAPattern) {
  EXPECT_EQ(by_pattern(R"((\w+)>(\S+))", "a>1.5 b>2s\n"), "a = 1.5 ; b = 2 s");
  EXPECT_EQ(by_pattern(R"((\w+);(\d+(\.\d+)?);(\S+))", "a;1.5;ops/s\n"), "a = 1.5 ops/s");
  EXPECT_EQ(by_pattern(R"((?<value>\S+) for (?P<name>\d+))", "1.5ms for 100\n"), "100 = 1.5 ms");
  for (const char* single : {R"(loss: (\S+))", R"((\d+(\.\d+)?) tokens)", R"(([0-9.]+) (ms|s))"})
    EXPECT_EQ(parse_figure_pattern(single).name, 0U) << single;
  EXPECT_EQ(by_pattern(R"((\S+) of (\S+))", "3 of 4\n"), "") << "This pattern has always meant the number 3.";
}

}  // namespace
}  // namespace harness
