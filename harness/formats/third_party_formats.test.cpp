#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

#include "harness/formats/convert.h"
#include "harness/formats/format.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// Imports a file, and returns a line for each series: "benchmark metric unit better: values". Also sets `findings`.
class ThirdPartyFormats : public testing::Test {
 protected:
  std::vector<std::string> read(const std::string& text) {
    std::ofstream(path_, std::ios::binary) << text;
    findings.clear();
    std::vector<std::string> order;
    std::map<std::string, std::string> values;
    for (const Record& record : read_records(path_, "")) {
      for (const Finding& f : record.findings) findings += f.subject + ": " + f.text + "\n";
      for (const Launch& launch : record.launches) {
        for (const Sample& sample : launch.samples) {
          const Series& s = sample.series;
          if (s.clock != (s.primary ? s.clock : "wall") || !s.judged) continue;
          const std::string name = fmt::format("{} {} {} {}:", s.benchmark, s.metric, s.unit, s.better);
          if (!values.contains(name)) order.push_back(name);
          for (const double value : sample.values) values[name] += fmt::format(" {:.6g}", value);
        }
      }
    }
    for (std::string& name : order) name += values[name];
    return order;
  }
  std::string import_error(const std::string& text) {
    try {
      read(text);
    } catch (const BadFormat& error) {
      return error.what();
    }
    return "no refusal";
  }

  std::string findings;
  const TemporaryFolder temporary_;
  std::string path_ = temporary_.path + "/foreign-test";
};

std::string jmh_result_json(const std::string& mode, const std::string& unit, const std::string& data,
                            const std::string& extra_members = "") {
  return R"({"benchmark":"a.B","mode":")" + mode + R"(","primaryMetric":{"scoreUnit":")" + unit + "\"," + data + "}" +
         extra_members + "}";
}

TEST_F(ThirdPartyFormats, EachJmhModeIsASeparateSeries) {
  EXPECT_THAT(read("[" + jmh_result_json("thrpt", "ops/us", R"("rawData":[[0.5]])") + "," +
                   jmh_result_json("avgt", "min/op", R"("rawData":[[2.0]])") + "," +
                   jmh_result_json("sample", "us/op", R"("rawDataHistogram":[[[[1.5,9],[50,1]]]])") + "," +
                   jmh_result_json("ss", "us/op", R"("rawData":[[900]])") + "]"),
              ElementsAre("a.B items_per_second 1/s more: 500000", "a.B time s less: 120",
                          "a.B sample_time s less: 1.5e-06", "a.B single_shot_time s less: 0.0009"));
}

TEST_F(ThirdPartyFormats, KeepsSecondaryMetricsOfJmh) {
  const std::string extra_members =
      R"(,"secondaryMetrics":{"put":{"scoreUnit":"ops/s","rawData":[[100]]},"gc.alloc.rate.norm":{"scoreUnit":"B/op","rawData":[[48]]}})";
  EXPECT_THAT(
      read("[" + jmh_result_json("thrpt", "ops/s", R"("rawData":[[300]])", extra_members) + "]"),
      ElementsAre("a.B items_per_second 1/s more: 300", "a.B gc.alloc.rate.norm B less: 48", "a.B put 1/s more: 100"));
}

TEST_F(ThirdPartyFormats, ImportsAJmhScoreWithoutRawDataAndReportsAZeroTime) {
  EXPECT_THAT(read("[" + jmh_result_json("avgt", "ns/op", R"("score":12.5,"rawData":[])") + "," +
                   jmh_result_json("sample", "us/op", R"("rawDataHistogram":[[[[0,9]]]])") + "]"),
              ElementsAre("a.B time s less: 1.25e-08"));
  EXPECT_THAT(findings, HasSubstr("the score was imported as one"));
  EXPECT_THAT(findings, HasSubstr("record 2 ('a.B'): fork 1: a time must be above 0"));
}

TEST_F(ThirdPartyFormats, ImportsParametersAndExitCodesOfHyperfine) {
  EXPECT_THAT(read(R"({"results":[{"command":"build","times":[2],"parameters":{"jobs":"1"}},
                       {"command":"build","times":[1],"parameters":{"jobs":"2"}},
                       {"command":"make -j1","times":[3],"parameters":{"jobs":"1"}}]})"),
              ElementsAre("build/jobs=1 time s less: 2", "build/jobs=2 time s less: 1", "make -j1 time s less: 3"));
  EXPECT_THAT(
      read(R"({"results":[{"command":"diff","times":[2,3],"exit_codes":[1,1]},
                       {"command":"crash","times":[1,1],"exit_codes":[139,139]},
                       {"command":"one","times":[1,2],"exit_codes":[0,1]},
                       {"command":"true","times":[0,0.25]},{"command":"none","times":[0]},
                       {"command":"mean","mean":7}]})"),
      ElementsAre("diff time s less: 2 3", "one time s less: 1", "true time s less: 0.25", "mean time s less: 7"));
  for (const char* part : {"exit code 1, which hyperfine was set to ignore", "1 of 2 runs have a time of 0", "'none'",
                           "the mean was imported"})
    EXPECT_THAT(findings, HasSubstr(part));
  EXPECT_THAT(import_error("command,mean,stddev,median\nmake,1,0,1\n"), HasSubstr("--export-json"));
}

TEST_F(ThirdPartyFormats, GoogleBenchmarkOfAnyVersionIsRead) {
  const auto entry = [](const std::string& name, double cpu, const std::string& extra_members = "") {
    return fmt::format(R"({{"name":"{}","iterations":9,"real_time":50,"cpu_time":{}{}}})", name, cpu, extra_members);
  };
  const auto import_rows = [&](const std::vector<std::string>& entries) {
    return read(fmt::format(R"({{"context":{{}},"benchmarks":[{}]}})", fmt::join(entries, ",")));
  };
  EXPECT_THAT(import_rows({entry("a", 1), entry("a", 3), entry("a_mean", 2), entry("a_stddev", 1), entry("x_mean", 7),
                           R"({"name":"a_BigO","big_o":"N"})", R"({"name":"a_RMS","rms":1})"}),
              ElementsAre("a time s less: 1e-09 3e-09", "x_mean time s less: 7e-09"));
  EXPECT_THAT(import_rows({entry("a", 1, R"(,"family_index":0)"), entry("a", 9, R"(,"family_index":1)")}),
              ElementsAre("a time s less: 1e-09", "a #2 time s less: 9e-09"));
  EXPECT_THAT(import_rows({entry("a", 1, R"(,"time":5)"), entry("waits", 0)}),
              ElementsAre("a time s less: 1e-09", "waits time s less: 5e-08"));
  EXPECT_THAT(findings, HasSubstr("time_counter"));
  EXPECT_THAT(findings, HasSubstr("waits: CPU time is 0"));
}

std::string data_js_entry(const std::string& tool, const std::string& benches, int date = 1) {
  return fmt::format(R"({{"commit":{{"id":"c{}"}},"date":{},"tool":"{}","benches":[{}]}})", date, date, tool, benches);
}

TEST_F(ThirdPartyFormats, DataJsKeepsDirectionsUnitsAndZeroes) {
  const auto import_rows = [&](const std::string& tool, const std::string& benches) {
    return read(R"({"entries":{"S":[)" + data_js_entry(tool, benches) + "]}}");
  };
  EXPECT_THAT(import_rows("go", R"({"name":"a","value":5,"unit":"MB/s"},{"name":"b","value":0,"unit":"B/op"})"),
              ElementsAre("a B/s B/s more: 5e+06", "b B B less: 0"));
  EXPECT_THAT(import_rows("customSmallerIsBetter", R"({"name":"a","value":5,"unit":"errors/s"})"),
              ElementsAre("a errors/s errors/s less: 5"));
  EXPECT_THAT(
      import_rows("go", R"({"name":"A","value":9,"unit":"ns/op\t 4 B/op"},{"name":"A - ns/op","value":9,"unit":"ns/op"},
                          {"name":"A - B/op","value":4,"unit":"B/op"})"),
      ElementsAre("A time s less: 9e-09", "A - B/op B B less: 4"));
  EXPECT_THAT(import_rows("go", R"({"name":"A","value":9,"unit":"ns/op\t 4 B/op"})"),
              ElementsAre("A time s less: 9e-09", "A - B/op B B less: 4"))
      << "an older action has one row";
}

TEST_F(ThirdPartyFormats, ANewSuiteInDataJsDoesNotRenameOlderBenchmarks) {
  const std::string bench = R"({"name":"fib","value":1,"unit":"ns"})";
  EXPECT_THAT(read(R"({"entries":{"Go":[)" + data_js_entry("go", bench, 2) + R"(],"Rust":[)" +
                   data_js_entry("cargo", bench, 1) + "]}}"),
              ElementsAre("Go/fib time s less: 1e-09", "fib time s less: 1e-09"));
}

TEST_F(ThirdPartyFormats, GoTextIsRead) {
  const std::string text =
      "goos: linux\ncpu: Zen 5\nBenchmarkA/n=10-8 \t 100\t 5 ns/op\t 0 B/op\nBenchmarkA/n=10-8 \t 100\t 7 ns/op\t 0 "
      "B/op\n"
      "--- FAIL: BenchmarkB\nPASS\n";
  EXPECT_THAT(read(text), ElementsAre("BenchmarkA/n=10 time s less: 5e-09 7e-09", "BenchmarkA/n=10 B/op B less: 0 0"));
  EXPECT_THAT(findings, HasSubstr("BenchmarkB"));
  EXPECT_THAT(read("BenchmarkA/n-10 1 5 ns/op\nBenchmarkA/n-100 1 7 ns/op\n"),
              ElementsAre("BenchmarkA/n-10 time s less: 5e-09", "BenchmarkA/n-100 time s less: 7e-09"));
}

TEST_F(ThirdPartyFormats, GoResultsWithDifferentSettingsAreKeptSeparate) {
  EXPECT_THAT(read("commit: a\nBenchmarkF-8 9 100 ns/op\nBenchmarkF-8 9 101 ns/op\nBenchmarkG-8 9 7 ns/op\n"
                   "commit: b\nBenchmarkF-8 9 200 ns/op\n"),
              ElementsAre("BenchmarkF/commit=a time s less: 1e-07 1.01e-07", "BenchmarkG time s less: 7e-09",
                          "BenchmarkF/commit=b time s less: 2e-07"));
  EXPECT_THAT(findings, HasSubstr("BenchmarkF: measured with more than one value of 'commit'"));
  EXPECT_THAT(read("took: 3 ms\nBenchmarkF 9 100 ns/op\ntook: 4 ms\nBenchmarkF 9 101 ns/op\n"),
              ElementsAre("BenchmarkF time s less: 1e-07 1.01e-07"))
      << "programs print such lines, too";
}

TEST_F(ThirdPartyFormats, GoNamesMayContinueInLowerCase) {
  EXPECT_THAT(read("Benchmark-8 1000 100 ns/op\nBenchmark/few-8 1000 9 ns/op\nBenchmark 1: sleep\n"),
              ElementsAre("Benchmark time s less: 1e-07", "Benchmark/few time s less: 9e-09"))
      << "Go takes it for a name";
  EXPECT_THAT(read("BenchmarkBig-8 1000 100 ns/op\nBenchmarksmall_text-8 1 40 ns/op\nBenchmarking 3 files\n"),
              ElementsAre("BenchmarkBig time s less: 1e-07", "Benchmarksmall_text time s less: 4e-08"));
  read("BenchmarkA 9 5 ns/op\nBenchmarkB 9 1,170 ns/op\nBenchmarkC 9 5 ns/op\n");
  EXPECT_THAT(findings, HasSubstr("BenchmarkB: not imported")) << "spaces instead of tabs";
}

TEST_F(ThirdPartyFormats, JmhResultsWithDifferentSettingsAreKeptSeparate) {
  EXPECT_THAT(read("[" + jmh_result_json("avgt", "s/op", R"("rawData":[[1]])", R"(,"threads":1)") + "," +
                   jmh_result_json("avgt", "s/op", R"("rawData":[[4]])", R"(,"threads":4)") + "]"),
              ElementsAre("a.B/threads=1 time s less: 1", "a.B/threads=4 time s less: 4"));
}

TEST_F(ThirdPartyFormats, AggregatesAreOneBenchmark) {
  const auto row = [](const std::string& name, int value, int iterations) {
    return fmt::format(R"({{"name":"{}","value":{},"unit":"ns/iter","extra":"iterations: {}\ncpu: 1 ns"}})", name,
                       value, iterations);
  };
  const auto import_rows = [&](const std::vector<std::string>& rows) {
    return read(R"({"entries":{"S":[)" + data_js_entry("googlecpp", fmt::format("{}", fmt::join(rows, ","))) + "]}}");
  };
  const std::vector<std::string> rows = {row("a_mean", 7, 5), row("a_median", 6, 5), row("a_stddev", 2, 5),
                                         row("a_cv", 1, 5)};
  EXPECT_THAT(import_rows(rows), ElementsAre("a time s less: 6e-09"));
  EXPECT_THAT(import_rows({row("a_mean", 7, 5), row("a_median", 6, 5), row("a_stddev", 0, 5)}),
              ElementsAre("a time s less: 6e-09"));
  EXPECT_THAT(import_rows({row("a", 5, 999), row("a", 8, 999), rows[0], rows[1], rows[2]}),
              ElementsAre("a time s less: 5e-09 8e-09"));
  EXPECT_THAT(import_rows({row("a_mean", 7, 90001), row("a_median", 60, 9003), row("a_stddev", 9, 70005)}),
              ElementsAre("a_mean time s less: 7e-09", "a_median time s less: 6e-08", "a_stddev time s less: 9e-09"))
      << "benchmarks of a library for statistics";
  const auto latency = [](int value) { return fmt::format(R"({{"latency":{{"value":{}}}}})", value); };
  EXPECT_THAT(read("{\"a_mean\":" + latency(7) + ",\"a_median\":" + latency(6) + ",\"a_stddev\":" + latency(2) + "}"),
              ElementsAre("a time s less: 6e-09"));
}

TEST_F(ThirdPartyFormats, ReadsAGoResultThatIsInterruptedByLogOutput) {
  EXPECT_THAT(
      read("BenchmarkParse-2   \t   33487\t      1900 ns/op\nBenchmarkBuild-2   \tBuilding site\n"
           "12 files in 3 ms\n    9805\t      2600 ns/op\nBenchmarkLoad-2 \t50 %...    10\t 7 ns/op\t 3 B/op\nPASS\n"),
      ElementsAre("BenchmarkParse time s less: 1.9e-06", "BenchmarkBuild time s less: 2.6e-06",
                  "BenchmarkLoad time s less: 7e-09", "BenchmarkLoad B/op B less: 3"));
  EXPECT_EQ(findings, "");
  EXPECT_THAT(
      read("BenchmarkA-2 \t 10\t 5 ns/op\nBenchmarkB-2 \tstopped\nBenchmarkC-2 \t--- SKIP: BenchmarkC-2\nPASS\n"),
      ElementsAre("BenchmarkA time s less: 5e-09"));
  EXPECT_EQ(findings, "BenchmarkB-2: not imported: its result is incomplete, or other output is in the middle of it\n");
}

TEST_F(ThirdPartyFormats, GoUnitLinesSetTheDirection) {
  const std::string line = "BenchmarkLookup-2 \t 100\t 0.9 hits/lookup\n";
  EXPECT_THAT(read("Unit hits/lookup better=higher\n" + line),
              ElementsAre("BenchmarkLookup hits/lookup hits/lookup more: 0.9"));
  EXPECT_THAT(read("Unit hits/lookup better=lower\n" + line),
              ElementsAre("BenchmarkLookup hits/lookup hits/lookup less: 0.9"));
  EXPECT_THAT(read(line), ElementsAre()) << "it is kept, but nobody knows which way is better";
  EXPECT_THAT(read("BenchmarkA 1 5 req/s\nBenchmarkA 1 2 allocs/op\n"),
              ElementsAre("BenchmarkA req/s req/s more: 5", "BenchmarkA allocs/op allocs/op less: 2"));
}

TEST_F(ThirdPartyFormats, GoOutputIsReadFromLogsAndFromJson) {
  const std::string plain = "BenchmarkA/size-10 time s less: 5e-09";
  EXPECT_THAT(read("gomaxprocs: 1\nBenchmarkA/size-10 \t 1\t 5 ns/op\n"), ElementsAre(plain));
  EXPECT_THAT(read("2026-12-22T10:00:00.1234567Z goos: linux\r\n"
                   "2026-12-22T10:00:00.1234567Z \x1b[32mBenchmarkA/size-10-8 \t 1\t 5 ns/op\x1b[0m\r\n"),
              ElementsAre(plain));
  EXPECT_THAT(read("bench\trun tests\t2026-12-22T10:00:00.1Z BenchmarkA/size-10-8 \t 1\t 5 ns/op\n"),
              ElementsAre(plain));
  EXPECT_THAT(read("2026-12-22T10:00:00.123456Z 01O BenchmarkA/size-10-8 \t 1\t 5 ns/op\n"), ElementsAre(plain));
  const auto event = [](const std::string& package, const std::string& output) {
    return R"({"Time":"2026-12-22T10:00:00Z","Action":"output","Package":")" + package + R"(","Output":")" + output +
           "\"}\n";
  };
  EXPECT_THAT(read(event("a", "BenchmarkX-8 \\t") + event("b", "BenchmarkX-8 \\t 1\\t 7 ns/op\\n") +
                   event("a", " 1\\t 5 ns/op\\n") + "{\"Action\":\"pass\",\"Package\":\"a\"}\n"),
              ElementsAre("a.BenchmarkX time s less: 5e-09", "b.BenchmarkX time s less: 7e-09"));
}

TEST_F(ThirdPartyFormats, DuplicateNamesAreNumbered) {
  const auto result = [](const std::string& name, int ns) {
    return fmt::format(R"(<BenchmarkResults name="{}" iterations="7"><mean value="{}"/></BenchmarkResults>)", name, ns);
  };
  EXPECT_THAT(read("<Catch2TestRun name=\"b\"><TestCase name=\"sum\">" + result("plain", 78) + result("plain", 8655) +
                   "<Section name=\"small\">" + result("plain", 5) + "</Section><Section name=\"large\">" +
                   result("plain", 6) + "</Section></TestCase></Catch2TestRun>"),
              ElementsAre("sum/plain time s less: 7.8e-08", "sum/plain #2 time s less: 8.655e-06",
                          "sum/small/plain time s less: 5e-09", "sum/large/plain time s less: 6e-09"));
  EXPECT_THAT(findings, HasSubstr("imported as 'sum/plain #2'"));
  const auto nanobench_result = [](int size, const char* seconds) {
    return fmt::format(R"x({{"title":"benchmark","name":"find","complexityN":{},"median(elapsed)":{}}})x", size,
                       seconds);
  };
  EXPECT_THAT(read("{\"results\":[" + nanobench_result(10, "2e-8") + "," + nanobench_result(100000, "3e-7") + "," +
                   nanobench_result(-1, "1e-9") + "," + nanobench_result(-1, "2e-9") + "]}"),
              ElementsAre("find/N=10 time s less: 2e-08", "find/N=100000 time s less: 3e-07", "find time s less: 1e-09",
                          "find #2 time s less: 2e-09"));
}

TEST_F(ThirdPartyFormats, ANanobenchWarningIsNotPartOfTheName) {
  const std::string header =
      "|   complexityN |               ns/op |                op/s |    err% |     total | benchmark\n"
      "|--:|--:|--:|--:|--:|:--\n";
  EXPECT_THAT(read(header + "| 1,000 | 1.234,50 | 810.044,55 | 12.3% | 0.01 | `a`\n| `b`\n"),
              ElementsAre("a/N=1000 time s less: 1.2345e-06"));
  EXPECT_THAT(findings, HasSubstr("the row has no time"));
  EXPECT_THAT(
      read(header + "|        1,000 |            1,234.50 |          810,044.55 |   12.3% |      0.01 | :wavy_dash: "
                    "`a ``b`` | c` (Unstable with ~5.0 iters. Increase `minEpochIterations` to e.g. 50)\n"),
      ElementsAre("a `b` | c/N=1000 time s less: 1.2345e-06"));
}

// This is the output of divan 0.1.21, with modules, arguments, threads, throughput, and an ignored benchmark.
TEST_F(ThirdPartyFormats, DivanTreeRowsGetTheirFullPaths) {
  EXPECT_THAT(
      read("plain                fastest       │ slowest       │ median        │ mean          │ samples │ iters\n"
           "├─ single            8.4 ns        │ 981.5 ns      │ 9.5 ns        │ 10 ns         │ 100     │ 800\n"
           "├─ threaded                        │               │               │               │         │\n"
           "│  ├─ t=1            831.5 ns      │ 831.5 ns      │ 831.5 ns      │ 831.5 ns      │ 1       │ 1\n"
           "│  ╰─ t=2            820.5 ns      │ 1.121 µs      │ 1.5 µs        │ 971 ns        │ 2       │ 2\n"
           "╰─ group                           │               │               │               │         │\n"
           "   ├─ ignored        (ignored)     │               │               │               │         │\n"
           "   ├─ odd, name (x)                │               │               │               │         │\n"
           "   │  ├─ a  b        230.5 ns      │ 230.5 ns      │ 230.5 ns      │ 230.5 ns      │ 1       │ 1\n"
           "   │  │              13.01 MB/s    │ 13.01 MB/s    │ 13.01 MB/s    │ 13.01 MB/s    │         │\n"
           "   │  ╰─ c::d        179.5 ns      │ 179.5 ns      │ 179.5 ns      │ 179.5 ns      │ 1       │ 1\n"
           "   │                 16.61 MB/s    │ 16.61 MB/s    │ 16.61 MB/s    │ 16.61 MB/s    │         │\n"
           "   ╰─ slow           1.5 m         │ 1.5 m         │ 1.5 m         │ 1.5 m         │ 1       │ 1\n"),
      ElementsAre("plain::single time s less: 9.5e-09", "plain::threaded::t=1 time s less: 8.315e-07",
                  "plain::threaded::t=2 time s less: 1.5e-06",
                  "plain::group::odd, name (x)::a  b time s less: 2.305e-07",
                  "plain::group::odd, name (x)::c::d time s less: 1.795e-07", "plain::group::slow time s less: 90"));
}

TEST_F(ThirdPartyFormats, BrokenRowsAreReported) {
  EXPECT_THAT(read("c          fastest │ slowest │ median │ mean  │ samples │ iters\n"
                   "├─ copy    12 ns   │ 15 ns   │ 13 ns  │ 13 ns │ 100     │ 25600\n"
                   "├─ grow    hello from println\n" +
                   std::string(200'000, 'x') +
                   "\n41 ns   │ 90 ns   │ 45 ns  │ 46 ns │ 100     │ 6400\n"
                   "├─ glued   hello41 ns │ 90 ns │ 45 ns │ 46 ns │ 100     │ 6400\n"
                   "╰─ lock    50 ns   │ 70\n"),
              ElementsAre("c::copy time s less: 1.3e-08"));
  for (const char* row : {"line 3: 'c::grow'", "line 6: 'c::glued'", "line 7: 'c::lock'"})
    EXPECT_THAT(findings, HasSubstr(row));
  EXPECT_THAT(read("| ns/op | op/s | err% | benchmark\n|--:|--:|--:|:--\n| 5.00 | 1 | 0.1% | `a`\n| 6.00 | 1\n"
                   "| 7.00 | 1 | 0.1% | `cu"),
              ElementsAre("a time s less: 5e-09"));
  for (const char* row : {"line 4: the row is cut off", "line 5: the row is cut off"})
    EXPECT_THAT(findings, HasSubstr(row));
}

TEST_F(ThirdPartyFormats, TerminalControlCodesInTablesAreHandled) {
  EXPECT_THAT(read("c  \x1b[1mfastest\x1b[0m │ slowest │ median │ mean │ samples │ iters\n"
                   "50%\r╰─ a  1 ns │ 3 ns │ \x1b[32m2 ns\x1b[0m │ 2 ns │ 1 │ 1\n"),
              ElementsAre("c::a time s less: 2e-09"));
  EXPECT_THAT(read("\x1b[1m| ns/op | op/s | err% | benchmark\x1b[0m\n50%\r| \x1b[32m5.00\x1b[0m | 1 | 0.1% | `a`\n"),
              ElementsAre("a time s less: 5e-09"));
  EXPECT_THAT(read("BenchmarkA 1 9 ns/op\rBenchmarkA 10 5 ns/op\x1b(B\x1b[m\n"),
              ElementsAre("BenchmarkA time s less: 5e-09"));
}

TEST_F(ThirdPartyFormats, ThreadedTimesAgreeAcrossGoogleBenchmarkVersions) {
  const auto file = [](const std::string& version, int real) {
    return fmt::format(
        R"({{"context":{{"date":"x"{}}},"benchmarks":[{{"name":"a/real_time/threads:2","threads":2,"iterations":9,)"
        R"("real_time":{},"cpu_time":50}}]}})",
        version, real);
  };
  EXPECT_THAT(read(file("", 100)), ElementsAre("a/real_time/threads:2 time s less: 1e-07"));
  EXPECT_THAT(read(file(R"(,"library_version":"v1.9.5")", 200)),
              ElementsAre("a/real_time/threads:2 time s less: 1e-07"));
  EXPECT_THAT(findings, HasSubstr("the sum was divided by their number"));
}

TEST_F(ThirdPartyFormats, ReadsCsvSavedByASpreadsheet) {
  EXPECT_THAT(read("Results of Monday\n\nBenchmark;Value;Unit\nx;812,4;ns\ny;1.000,5;ns\nTotal;1812,9;ns\n"),
              ElementsAre("x time s less: 8.124e-07", "y time s less: 1.0005e-06"));
  EXPECT_THAT(findings, HasSubstr("Total: not imported: line 6 sums up the others"));
  EXPECT_THAT(read("benchmark,value\nx,1\ny,2\nsum,7\n"),
              ElementsAre("x time s less: 1", "y time s less: 2", "sum time s less: 7"))
      << "a benchmark may be called so";
  EXPECT_THAT(read("benchmark,round,value\nx,0,1\nx,1,2\nAverage,,1.5\n"), ElementsAre("x time s less: 1 2"));
  EXPECT_THAT(import_error("benchmark\tvalue\nx\t1,234\n"), HasSubstr("line 2: value '1,234' may be 1234 or 1.234"));
  EXPECT_THAT(import_error("benchmark;value\nx;1.234\ny;1,5\n"),
              HasSubstr("line 2: value '1.234' may be 1234 or 1.234"));
  EXPECT_THAT(import_error("benchmark;value\nx;1,5\ny;1.234\n"),
              HasSubstr("line 3: value '1.234' may be 1234 or 1.234"));
}

TEST_F(ThirdPartyFormats, NumbersOfTheSameUnitDisambiguateAPoint) {
  EXPECT_THAT(import_error("benchmark;value;unit\nparse;897;ns\nparse;1.171;ns\n"),
              HasSubstr("line 3: value '1.171' may be 1171 or 1.171"));
  EXPECT_THAT(import_error(R"([{"benchmark":"a","value":"897"},{"benchmark":"a","value":"1.171"}])"),
              HasSubstr("record 2: value '1.171' may be"));
  EXPECT_THAT(read("benchmark,metric,value,unit\nparse,time,1.171,ms\nparse,garbage,512,B\n"),
              ElementsAre("parse time s less: 0.001171", "parse garbage B less: 512"));
  EXPECT_THAT(read(R"([{"benchmark":"a","value":897},{"benchmark":"a","value":1.171}])"),
              ElementsAre("a time s less: 897 1.171"))
      << "a number in JSON is what it is";
  read("benchmark;value\nparse;1.171\n");
  EXPECT_THAT(findings, HasSubstr("the point in 1.171 was taken for a decimal point"));
}

TEST_F(ThirdPartyFormats, ConvertsWindows1252ToUtf8) {
  EXPECT_THAT(read("BenchmarkGr\xF6\xDF"
                   "e 1 5 ns/op\n"),
              ElementsAre("BenchmarkGröße time s less: 5e-09"));
  EXPECT_THAT(findings, HasSubstr("not in UTF-8"));
  EXPECT_THAT(read("benchmark,value\n\x80 caf\xE9,1\n"), ElementsAre("€ café time s less: 1"));
}

TEST_F(ThirdPartyFormats, SkipsStaleCriterionResults) {
  const std::filesystem::path folder = path_ + "-criterion";
  const auto write_result = [&](const std::string& name, int hours) {
    std::filesystem::create_directories(folder / name / "new");
    std::ofstream(folder / name / "new/benchmark.json") << R"({"full_id":")" + name + "\"}";
    const std::filesystem::path sample = folder / name / "new/sample.json";
    std::ofstream(sample) << R"({"iters":[1,2],"times":[5,10]})";
    std::filesystem::last_write_time(sample, std::filesystem::last_write_time(sample) - std::chrono::hours(hours));
  };
  write_result("decode", 30 * 24), write_result("encode", 0), write_result("morning", 5);
  const std::vector<Record> records = read_records(folder, "");
  EXPECT_THAT(records[0].launches[0].benchmarks, ElementsAre("encode", "morning"));
  ASSERT_EQ(records[0].findings.size(), 2u);
  EXPECT_THAT(records[0].findings[0].text + records[0].findings[1].text,
              testing::AllOf(HasSubstr("decode is 30 days older"), HasSubstr("measured 5 h 00 m before")));
}

TEST_F(ThirdPartyFormats, DecodesGzipUtf16AndByteOrderMarks) {
  const std::string text = "benchmark,value\r\nx,1\r\n";
  std::string little_endian, big_endian;
  for (const char c : text) {
    little_endian += {c, '\0'};
    big_endian += {'\0', c};
  }
  // gzip of "benchmark,value\nx,1\n"
  std::string gzipped;
  const std::string_view digits = "1f8b08000000000002ff4b4acd4bcec84d2ccad6294bcc294de5aad031e402003bfe58a914000000";
  for (std::size_t i = 0; i < digits.size(); i += 2)
    gzipped += char(std::stoi(std::string(digits.substr(i, 2)), nullptr, 16));
  for (const std::string& saved : {text, "\xEF\xBB\xBF" + text, "\xFF\xFE" + little_endian, "\xFE\xFF" + big_endian,
                                   little_endian, big_endian, gzipped})
    EXPECT_THAT(read(saved), ElementsAre("x time s less: 1")) << saved.size();
  EXPECT_THAT(import_error(gzipped.substr(0, 20)), HasSubstr("cut short"));
  EXPECT_THAT(read("sep=;\nbenchmark;value;\n;;\nx;2;\n"), ElementsAre("x time s less: 2")) << "as spreadsheets do";
}

TEST_F(ThirdPartyFormats, MapsBencherMeasuresToMetrics) {
  EXPECT_THAT(read(R"({"b":{"Latency":{"value":88},"File Size":{"value":42},"memory":{"value":5}}})"),
              ElementsAre("b file_size B less: 42", "b time s less: 8.8e-08", "b memory 1 less: 5"));
}

TEST_F(ThirdPartyFormats, CsvExportEscapesFormulas) {
  Record record = import_record("x", "class");
  for (const char* name : {"=1+1", "+a", "-b", "@c", "'=d", "'e", "f"}) {
    Launch launch = foreign_launch(std::int64_t(record.launches.size()), "native");
    launch.samples = {{foreign_series(name, "hits", foreign_unit("1"), "native"), 1, {-1}}};
    record.launches.push_back(launch);
  }
  const std::string written = export_format("csv").write({record});
  EXPECT_THAT(written, HasSubstr("\n'=1+1,"));
  EXPECT_THAT(read(written),
              ElementsAre("=1+1 hits 1 less: -1", "+a hits 1 less: -1", "-b hits 1 less: -1", "@c hits 1 less: -1",
                          "'=d hits 1 less: -1", "'e hits 1 less: -1", "f hits 1 less: -1"));
}

TEST_F(ThirdPartyFormats, SarifOmitsResultsWithoutALocation) {
  Record record = import_record("x", "class");
  Verdict verdict;
  verdict.verdict = VerdictKind::slower;
  verdict.source = "";
  record.verdicts = {verdict, verdict};
  record.verdicts[1].source = "a b.cpp:3";
  const auto results = nlohmann::json::parse(export_format("sarif").write({record}))["runs"][0]["results"];
  ASSERT_EQ(results.size(), 1u);
  EXPECT_EQ(results[0]["locations"][0]["physicalLocation"]["artifactLocation"]["uri"], "a%20b.cpp");
}

}  // namespace
}  // namespace harness
