// Tests each adapter against a program that imitates its tool. To add an adapter, add a line to `tool_cases`.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "harness/process/adapter.h"
#include "harness/process/clocks/fair_clock/clock_readings.h"
#include "harness/process/machine/machine.h"
#include "harness/process/protocol/runtime_traits.h"
#include "harness/process/suite.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

using testing::HasSubstr;

struct ToolCase {
  SuiteKind kind;
  const char *lane, *large_name, *name_with_comma;  // the benchmark `large_name` takes 40 us
  std::size_t values;                               // the number of values in a launch
};
const ToolCase tool_cases[] = {
    {SuiteKind::catch2, "native", "Parse/large", "Sort/a, b", 1},
    {SuiteKind::nanobench, "native", "Parse/large", "Sort/a, b", 1},
    {SuiteKind::criterion, "native", "Parse/large", "Sort/a, b", 2},
    {SuiteKind::divan, "native", "Parse::large", "Sort::a, b", 1},
    {SuiteKind::go, "native", "BenchmarkParse/large", "BenchmarkSort/a,_b", 3},
    {SuiteKind::asv, "python", "time_Parse(large)", "time_Sort(a, b)", 4},
    {SuiteKind::pytest, "python", "bench/test_x.py::test_Parse[large]", "bench/test_x.py::test_Sort[a, b]", 50},
    {SuiteKind::jmh, "jvm", "org.x.Parse/size=large", "org.x.Sort/size=a, b", 5},
    {SuiteKind::benchmarkjs, "node", "Parse/large", "Sort/a, b", 4},
    {SuiteKind::mitata, "node", "Parse/large", "Sort/a, b", 4},
    {SuiteKind::tinybench, "node", "Parse/large", "Sort/a, b", 4},
    {SuiteKind::vitest, "node", "src/x.bench.ts > Parse > large", "src/x.bench.ts > Sort > a, b", 4},
};

Launch launch_benchmark(const SuiteSpec& suite, const Listing& listing, const Benchmark& benchmark) {
  LaunchRequest request;
  request.benchmarks = {benchmark};
  request.batches = 3;
  request.min_time_s = 0.02;
  const PreparedLaunch prepared(suite, listing, request);
  return prepared.finish(run(prepared.command(), prepared.limits()));
}

class Adapters : public testing::TestWithParam<ToolCase> {
 protected:
  Adapters() {
    spec_.name = "tool";
    spec_.kind = GetParam().kind;
    const std::string fixture = SWARMPERF_SOURCES "/harness/formats/adapters/fixture";
    spec_.command = {"python3", fixture + "/tool.py", spec_.kind.text()};
    if (spec_.kind == SuiteKind::asv) spec_.command = {"env", "PYTHONPATH=" + fixture, "python3", "benchmarks"};
    spec_.tags = {"gate"};
  }
  ~Adapters() override { unsetenv("BROKEN"); }

  Launch launch(const Listing& listing, const std::string& name) const {
    const auto& all = listing.benchmarks;
    return launch_benchmark(spec_, listing,
                            *std::find_if(all.begin(), all.end(), [&](const Benchmark& b) { return b.name == name; }));
  }

  SuiteSpec spec_;
};

TEST_P(Adapters, ListTheBenchmarks) {
  const Listing listing = list_suite(spec_);
  EXPECT_EQ(listing.lane, GetParam().lane);
  ASSERT_EQ(listing.benchmarks.size(), 3u);
  EXPECT_EQ(listing.benchmarks[1].name, GetParam().large_name);
  EXPECT_EQ(listing.benchmarks[2].name, GetParam().name_with_comma);
  EXPECT_EQ(listing.benchmarks[0].clock, "wall");
  EXPECT_EQ(listing.benchmarks[0].tags, std::vector<std::string>{"gate"});
}

TEST_P(Adapters, MeasureOneBenchmark) {
  const Listing listing = list_suite(spec_);
  for (const auto& [name, seconds] : {std::pair(GetParam().large_name, 40e-6), {GetParam().name_with_comma, 900e-9}}) {
    const Launch measured = launch(listing, name);
    ASSERT_EQ(measured.failure, "");
    EXPECT_EQ(measured.benchmarks, std::vector<std::string>{name});
    const Sample& time = measured.samples.at(0);
    EXPECT_EQ(time.series.benchmark, name);
    EXPECT_EQ(time.series.metric, "time");
    EXPECT_EQ(time.series.lane, GetParam().lane);
    const int version = spec_.kind == SuiteKind::jmh || listing.lane == "node" ? 2 : 1;
    EXPECT_EQ(time.series.version, spec_.kind == SuiteKind::vitest ? 3 : version)
        << "a history goes on with times of one kind";
    EXPECT_TRUE(time.series.primary);
    EXPECT_EQ(time.values.size(), GetParam().values);
    EXPECT_DOUBLE_EQ(time.values[0], seconds);
    for (std::size_t i = 1; i < measured.samples.size(); ++i) EXPECT_FALSE(measured.samples[i].series.primary);
  }
}

TEST_P(Adapters, ReportWhyAToolFails) {
  const Listing listing = list_suite(spec_);
  setenv("BROKEN", "1", 1);
  EXPECT_EQ(launch(listing, GetParam().large_name).failure, "it ended with exit code 1: --- FAIL: wrong result");
  try {
    list_suite(spec_);
    FAIL() << "it cannot be listed";
  } catch (const Error& error) {
    EXPECT_EQ(error.exit, Exit::benchmark);
    EXPECT_THAT(error.what(), HasSubstr("exit code 1: --- FAIL: wrong result"));
  }
}

// From version 5 on, a benchmark is part of a test, and the hooks write the results.
TEST(VitestSuites, AreSelectedByTestNameFromVersion5) {
  const TemporaryFolder folder;
  std::filesystem::create_directories(folder.path + "/node_modules/vitest");
  std::filesystem::create_directories(folder.path + "/packages/one");
  std::ofstream(folder.path + "/node_modules/vitest/package.json") << R"({"version": "5.1.2"})";
  Benchmark benchmark;
  benchmark.suite_name = "src/x.bench.ts > sort > both > large";
  Command command;
  command.folder = folder.path + "/packages/one";
  command.arguments = {"npx", "vitest", "bench"};
  const AdapterRequest tool_request = {.benchmarks = {benchmark}, .seconds = 0.01, .answer = folder.path + "/answer"};
  const Adapter& adapter = adapter_of(SuiteKind::vitest);
  adapter.ask(tool_request, command);
  EXPECT_EQ(command.arguments,
            (std::vector<std::string>{"npx", "vitest", "bench", "--run", "--no-file-parallelism", "src/x.bench.ts",
                                      "--testNamePattern", "^ ?(sort( >)? both)$"}));
  std::ofstream(tool_request.answer)
      << R"({"name":"src/x.bench.ts > sort > both > large","values":[2e-6],"operations":9,)"
      << R"("steady":true})"
      << "\n";
  const std::vector<Sample> samples = adapter.read(tool_request, {});
  ASSERT_EQ(samples.size(), 1u);
  EXPECT_EQ(samples[0].values, std::vector<double>{2e-6});
}

TEST(VitestSuites, RunTheirFilesInTheSameOrderInBothVersions) {
  const TemporaryFolder folder;
  std::vector<Benchmark> benchmarks(2);
  benchmarks[0].suite_name = "a.bench.ts > sort";
  benchmarks[1].suite_name = "b.bench.ts > parse";
  Command command;
  command.arguments = {"npx", "vitest", "bench"};
  adapter_of(SuiteKind::vitest).ask({.benchmarks = benchmarks, .seed = 7, .answer = folder.path + "/answer"}, command);
  EXPECT_THAT(command.arguments, testing::IsSupersetOf({"--sequence.shuffle.files", "--sequence.seed=7"}));
}

// pnpm installs Vitest inside each workspace package, and the command that `init` writes runs it from there.
TEST(VitestSuites, UseTheVersionInstalledInTheirWorkingDirectory) {
  const TemporaryFolder folder;
  std::filesystem::create_directories(folder.path + "/packages/one/node_modules/vitest");
  std::ofstream(folder.path + "/packages/one/node_modules/vitest/package.json") << R"({"version": "5.1.2"})";
  Command command;
  command.folder = folder.path;
  command.arguments = {"env", "-C", "packages/one", "node_modules/.bin/vitest", "bench"};
  adapter_of(SuiteKind::vitest).ask({.answer = folder.path + "/answer"}, command);
  EXPECT_EQ(command.arguments.back(), "--no-file-parallelism");
}

TEST(UntestedTools, NameAVersionThatIsNotKnownToWork) {
  const TemporaryFolder folder;
  std::filesystem::create_directories(folder.path + "/node_modules/vitest");
  SuiteSpec spec;
  spec.kind = SuiteKind::vitest;
  spec.command = {"false"};
  spec.folder = folder.path;
  const auto failure = [&](const char* version) {
    std::ofstream(folder.path + "/node_modules/vitest/package.json") << R"({"version": ")" << version << R"("})";
    try {
      list_suite(spec);
    } catch (const Error& error) {
      return std::string(error.what());
    }
    return std::string();
  };
  EXPECT_THAT(failure("99.0.1"), HasSubstr("this is Vitest 99, and only Vitest 1.6 to 5 are known to work; it ended"));
  EXPECT_THAT(failure("1.4.0"), HasSubstr("this is Vitest 1.4, and only")) << "it has no --outputJson";
  EXPECT_THAT(failure("5.1.2"), HasSubstr("(kind = \"vitest\"): it ended with exit code 1"));
}

TEST(UntestedTools, AreComparedAtThePrecisionOfTheLimits) {
  const TestedVersions go = {"Go", "1.18", "1.26", {}}, mitata = {"mitata", "1", "1", {}};
  for (const char* known : {"", "devel", "1.18", "1.26.3", "1.20"}) EXPECT_EQ(why_untested(go, known), "") << known;
  EXPECT_EQ(why_untested(go, "1.27.1"), "this is Go 1.27, and only Go 1.18 to 1.26 are known to work");
  EXPECT_EQ(why_untested(go, "1.9"), "this is Go 1.9, and only Go 1.18 to 1.26 are known to work");
  EXPECT_EQ(why_untested(mitata, "0.1.14"), "this is mitata 0, and only mitata 1 is known to work");
  EXPECT_EQ(why_untested(mitata, "1.0.34"), "");
}

TEST(GoSuites, DoNotCountTheBenchmarksOfAListingAsItsStart) {
  const auto start_s = [](const std::string& reported) {
    const std::string script =
        "sleep 0.01; echo 'BenchmarkX 1 5 ns/op'; echo " + reported + " > $SWARMPERF_ANSWER.benchmarks_s";
    return list_suite({.kind = SuiteKind::go, .command = {"sh", "-c", script, "sh"}}).start_s;
  };
  EXPECT_GE(start_s("0 0"), 0.01);
  EXPECT_EQ(start_s("0 1000"), 0);
}

// A garbage collector that assumes more cores than are available disturbs the measuring thread.
TEST(GoSuites, HaveOneThreadOnASharedCore) {
  const auto gomaxprocs_for = [](bool shares_core, bool may_use_all_cores, const std::vector<std::string>& arguments) {
    const TemporaryFolder folder;
    Command command;
    command.arguments = arguments;
    adapter_of(SuiteKind::go).ask({.shares_core = shares_core, .answer = folder.path + "/answer"}, command);
    if (may_use_all_cores) let_spread(SuiteKind::go, command);
    return command.added.at("GOMAXPROCS");
  };
  const std::string core_count = std::to_string(allowed_cores().size());
  EXPECT_EQ(gomaxprocs_for(true, false, {"./x.test"}), "1");
  EXPECT_EQ(gomaxprocs_for(true, true, {"./x.test"}), core_count)
      << "whether it wants more is seen by what it does with them";
  EXPECT_EQ(gomaxprocs_for(false, false, {"./x.test"}), core_count);
  EXPECT_EQ(gomaxprocs_for(true, false, {"./x.test", "-test.cpu=3"}), "3") << "somebody asked for them";
}

TEST(Catch2Suites, ListTheTagsInTheCommand) {
  const auto arguments_for_request = [](std::vector<std::string> arguments, const std::vector<Benchmark>& benchmarks) {
    Command command;
    command.arguments = std::move(arguments);
    adapter_of(SuiteKind::catch2).ask({.benchmarks = benchmarks}, command);
    return command.arguments.at(1);
  };
  Benchmark benchmark;
  benchmark.suite_name = "Parse/large";
  EXPECT_EQ(arguments_for_request({"./tests"}, {}), "[!benchmark],[benchmark]");
  EXPECT_EQ(arguments_for_request({"./tests", "[bench]"}, {}), "[bench]");
  Command untagged;
  untagged.arguments = {"sh", "-c", "echo 0 tags"};
  adapter_of(SuiteKind::catch2).ask({}, untagged);
  EXPECT_EQ(untagged.arguments.at(3), "--reporter") << "all that it has";
  Command hidden;
  hidden.arguments = {"sh", "-c", "test $1 = --list-tags && echo 0 tags || printf '   1  [!Benchmark]\\n10 tags\\n'",
                      "tests"};
  adapter_of(SuiteKind::catch2).ask({}, hidden);
  EXPECT_EQ(hidden.arguments.at(4), "[!benchmark],[benchmark]");
  EXPECT_EQ(arguments_for_request({"./tests", "[bench]"}, {benchmark}), "Parse");
  benchmark.suite_name = "~Tree, large/clear";
  EXPECT_EQ(arguments_for_request({"./tests"}, {benchmark}), "\\~Tree\\, large")
      << "without the backslash, ~ would mean all others";
}

TEST(Catch2Suites, ReportTheFirstFailure) {
  const auto reason = [](const char* xml_body) {
    Outcome outcome;
    outcome.exit = 42;
    outcome.output = std::string("<Catch2TestRun>") + xml_body + "</Catch2TestRun>";
    return adapter_of(SuiteKind::catch2).reason(outcome);
  };
  EXPECT_EQ(reason(R"(<TestCase><Expression success="false" type="REQUIRE" filename="a.cpp" line="7">
                        <Original>
                          n &lt; 3
                        </Original></Expression></TestCase>)"),
            "REQUIRE(n < 3) at a.cpp:7");
  EXPECT_EQ(
      reason(R"(<TestCase><Section><Exception filename="a.cpp" line="7">no file</Exception></Section></TestCase>)"),
      "no file at a.cpp:7");
  EXPECT_THAT(reason(""), HasSubstr("name their tag in the command, as in ./tests '[bench]'")) << "it ends with 2";
}

// Catch2 reports only the mean, which a single interruption would distort, such as the 1 ms delay in this test.
TEST(Catch2Suites, TakeSamplesFromClockReadingsOnASharedCore) {
  const TemporaryFolder folder;
  const AdapterRequest tool_request = {.shares_core = true, .answer = folder.path + "/answer"};
  Command command;
  command.arguments = {"./tests", "[bench]"};
  const Adapter& adapter = adapter_of(SuiteKind::catch2);
  adapter.ask(tool_request, command);
  ASSERT_EQ(command.added.at(fair_clock::readings_variable), tool_request.answer);

  // Catch2 reads the clock repeatedly to warm up, then before and after each sample.
  std::ofstream file(tool_request.answer, std::ios::binary);
  fair_clock::IntervalFilter intervals;
  std::int64_t now_ns = 0;
  const auto read_clock_after = [&](std::int64_t ns) {
    const std::int64_t kept_ns = intervals.until(now_ns += ns);
    if (kept_ns != 0) file.write(reinterpret_cast<const char*>(&kept_ns), sizeof kept_ns);
  };
  for (const int prepared_ns : {100, 50'000}) {
    for (int i = 0; i < 1000; ++i) read_clock_after(30);
    for (const int sample_ns : {33'000, 1'033'000, 33'000}) {
      read_clock_after(prepared_ns);
      read_clock_after(sample_ns);
    }
  }
  file.close();

  Outcome outcome;
  outcome.output = "<Catch2TestRun><TestCase name=\"Sort\">";
  for (const auto& [name, mean_ns] : {std::pair("plain", 122'100), {"prepared", 122'100}, {"not kept", 5}})
    outcome.output += "<BenchmarkResults name=\"" + std::string(name) +
                      "\" samples=\"3\" iterations=\"3\"><mean value=\"" + std::to_string(mean_ns) +
                      "\"/></BenchmarkResults>";
  outcome.output += "</TestCase></Catch2TestRun>";
  const std::vector<Sample> samples = adapter.read(tool_request, outcome);
  ASSERT_EQ(samples.size(), 3u);
  const auto near = [](double seconds) { return testing::DoubleNear(seconds, 1e-9); };
  for (const std::size_t i : {0u, 1u})
    EXPECT_THAT(samples[i].values, testing::ElementsAre(near(11e-6), near(1033e-6 / 3), near(11e-6)));
  EXPECT_THAT(samples[2].values, testing::ElementsAre(5e-9)) << "the mean, as in programs that don't load the clock";
}

TEST(AsvSuites, MaySkipABenchmarkWhileItRuns) {
  const std::string fixture = SWARMPERF_SOURCES "/harness/formats/adapters/fixture";
  SuiteSpec spec;
  spec.kind = SuiteKind::asv;
  spec.command = {"env", "PYTHONPATH=" + fixture, "python3", "benchmarks"};
  const Listing listing = list_suite(spec);
  setenv("SKIPPED", "1", 1);
  const Launch launch = launch_benchmark(spec, listing, listing.benchmarks[0]);
  unsetenv("SKIPPED");
  EXPECT_TRUE(launch.skipped);
  EXPECT_EQ(launch.failure, "it needs a file");
}

TEST(AsvSuites, MeasureSeveralBenchmarksInOneProcess) {
  SuiteSpec spec;
  spec.kind = SuiteKind::asv;
  spec.command = {"env", "PYTHONPATH=" SWARMPERF_SOURCES "/harness/formats/adapters/fixture", "python3", "benchmarks"};
  const Listing listing = list_suite(spec);
  ASSERT_TRUE(listing.takes_several);
  LaunchRequest request;
  request.benchmarks = {listing.benchmarks[2], listing.benchmarks[1]};
  request.min_time_s = 0.02;
  const PreparedLaunch prepared(spec, listing, request);
  const std::vector<Launch> launches = prepared.finish_each(run(prepared.command(), prepared.limits()));
  EXPECT_DOUBLE_EQ(launches.at(0).samples.at(0).values.at(0), 900e-9);
  EXPECT_DOUBLE_EQ(launches.at(1).samples.at(0).values.at(0), 40e-6);
}

TEST(PytestSuites, GiveTheMeanOfAllRoundsOfAPlainRun) {
  const TemporaryFolder folder;
  const AdapterRequest tool_request = {.answer = folder.path + "/answer", .is_plain = true};
  std::ofstream(tool_request.answer) << R"({"benchmarks": [{"fullname": "a", "stats": {"data": [1, 1, 1, 9]}}]})";
  EXPECT_THAT(adapter_of(SuiteKind::pytest).read(tool_request, {}).at(0).values, testing::ElementsAre(3));
}

TEST(PytestSuites, SelectByTheNameOfTheTest) {
  const TemporaryFolder folder;
  Benchmark benchmark;
  benchmark.suite_name = "tests/test_net.py::TestParse::test_address[2001:db8::1]";
  Command command;
  command.arguments = {"pytest"};
  adapter_of(SuiteKind::pytest).ask({.benchmarks = {benchmark}, .answer = folder.path + "/answer"}, command);
  EXPECT_EQ(*(std::find(command.arguments.begin(), command.arguments.end(), "-k") + 1), "test_address[2001");
}

TEST(GoSuites, SelectWithoutTheGomaxprocsSuffix) {
  const TemporaryFolder folder;
  const auto pattern = [&](const std::string& processors) {
    Benchmark benchmark;
    benchmark.suite_name = "BenchmarkSort/of-10-4";
    Command command;
    command.arguments = {"./x.test", "-test.cpu=" + processors};
    adapter_of(SuiteKind::go)
        .ask({.benchmarks = {benchmark}, .seconds = 1, .answer = folder.path + "/answer"}, command);
    return command.arguments.at(3);
  };
  EXPECT_EQ(pattern("1,4"), "-test.bench=^BenchmarkSort$/^of-10(-4)?$");
  EXPECT_EQ(pattern("4"), "-test.bench=^BenchmarkSort$/^of-10-4$") << "then the reader knows it";
}

// By default, JMH refuses to start while another JMH instance is running on the machine.
TEST(JmhSuites, AreListedWhileOthersRun) {
  Command command;
  command.arguments = {"java", "-jar", "x.jar"};
  adapter_of(SuiteKind::jmh).ask({}, command);
  EXPECT_THAT(command.added.at("JAVA_TOOL_OPTIONS"), HasSubstr("jmh.ignoreLock=true"));
}

// Without the thread's name, swarmperf would use the clock of JMH's main thread, which only waits for the measuring
// thread.
TEST(JmhSuites, NameTheMeasuringThread) {
  Benchmark benchmark;
  benchmark.suite_name = "org.x.Sort.run/size=10";
  Command command;
  command.arguments = {"java", "-jar", "x.jar"};
  adapter_of(SuiteKind::jmh).ask({.benchmarks = {benchmark}, .seconds = 0.01}, command);
  EXPECT_EQ(command.added["SWARMPERF_CLOCK_THREAD"], "org.x.Sort.run-jmh-worker-1");
}

// If a benchmark fails, JMH still exits with 0, and omits the benchmark from its results.
TEST(JmhSuites, ListAFailingBenchmarkAndReportItsError) {
  SuiteSpec spec;
  spec.kind = SuiteKind::jmh;
  spec.command = {"python3", SWARMPERF_SOURCES "/harness/formats/adapters/fixture/tool.py", "jmh"};
  setenv("BROKEN_ALONE", "Parse/large", 1);
  const Listing listing = list_suite(spec);
  const Launch launch = launch_benchmark(spec, listing, listing.benchmarks.at(1));
  unsetenv("BROKEN_ALONE");
  EXPECT_EQ(listing.benchmarks.size(), 3u);
  EXPECT_EQ(launch.benchmarks, std::vector<std::string>{"org.x.Parse/size=large"});
  EXPECT_EQ(launch.failure, "java.lang.IllegalStateException: wrong result");
}

TEST(CriterionSuites, ReportWhyThereAreNoResults) {
  Outcome outcome;
  outcome.output = "Criterion.rs ERROR: At least one measurement took zero time\n";
  EXPECT_THAT([&] { adapter_of(SuiteKind::criterion).read({.answer = "/nowhere/answer"}, outcome); },
              testing::ThrowsMessage<std::runtime_error>(testing::EndsWith("one measurement took zero time")));
}

// Executables built with an old criterion contain ": bench" but not ": benchmark". In a workspace, the command that
// `init` writes starts them through `env`.
TEST(CriterionSuites, OldVersionsGetWholeSeconds) {
  const TemporaryFolder folder;
  std::filesystem::create_directory(folder.path + "/part");
  std::ofstream(folder.path + "/part/old") << ": bench\n";
  std::ofstream(folder.path + "/part/new") << ": benchmark\n: bench\n";
  Benchmark benchmark;
  benchmark.suite_name = "x";
  const auto seconds = [&](std::vector<std::string> arguments) {
    Command command;
    command.folder = folder.path;
    command.arguments = std::move(arguments);
    adapter_of(SuiteKind::criterion).ask({.benchmarks = {benchmark}, .seconds = 0.01}, command);
    return *(std::find(command.arguments.begin(), command.arguments.end(), "--measurement-time") + 1);
  };
  EXPECT_EQ(seconds({"part/old"}), "1");
  EXPECT_EQ(seconds({"env", "-C", "part", "SIZE=1", "./old"}), "1");
  EXPECT_EQ(seconds({"env", "-C", "part", "SIZE=1", "./new"}), "0.0100");
}

TEST(CriterionSuites, GetNoSampleSizeInQuickMode) {
  const auto arguments_for_request = [](std::vector<std::string> arguments) {
    Command command;
    command.arguments = std::move(arguments);
    adapter_of(SuiteKind::criterion).ask({.benchmarks = {Benchmark()}, .seconds = 0.06}, command);
    return command.arguments;
  };
  EXPECT_THAT(arguments_for_request({"./absent"}), testing::Contains("--sample-size"));
  EXPECT_THAT(arguments_for_request({"./absent", "--quick"}), testing::Not(testing::Contains("--sample-size")));
}

// criterion's list truncates long names and numbers duplicates.
TEST(CriterionSuites, UseTheTitlesFromTheList) {
  const TemporaryFolder folder;
  const std::string long_prefix(100, 'x'), truncated = long_prefix + "...";
  AdapterRequest tool_request = {.seconds = 0.01, .answer = folder.path + "/answer"};
  for (const std::string& name : {truncated, std::string("sort #2")})
    tool_request.benchmarks.emplace_back().suite_name = name;
  Command command;
  command.arguments = {"./absent"};
  const Adapter& adapter = adapter_of(SuiteKind::criterion);
  adapter.ask(tool_request, command);
  EXPECT_EQ(command.arguments.back(), "^(" + long_prefix + ".*|sort( #2)?)$");
  for (const auto& [name, title] : {std::pair(long_prefix + "yz", truncated), {"sort", "sort"}, {"sort", "sort #2"}}) {
    const std::filesystem::path result = std::filesystem::path(tool_request.answer) / title / "new";
    std::filesystem::create_directories(result);
    std::ofstream(result / "sample.json") << R"({"iters":[1],"times":[5]})";
    std::ofstream(result / "benchmark.json") << R"({"full_id":")" << name << R"(","title":")" << title << "\"}";
  }
  std::vector<std::string> names;
  for (const Sample& sample : adapter.read(tool_request, {})) names.push_back(sample.series.benchmark);
  EXPECT_THAT(names, testing::UnorderedElementsAre(truncated, "sort", "sort #2"));
}

TEST(ScriptAdapters, AFailedBenchmarkDoesNotHideOthersInItsProcess) {
  SuiteSpec spec;
  spec.kind = SuiteKind::tinybench;
  spec.command = {"python3", SWARMPERF_SOURCES "/harness/formats/adapters/fixture/tool.py", "tinybench"};
  const Listing listing = list_suite(spec);
  ASSERT_TRUE(listing.takes_several);
  setenv("BROKEN_ALONE", "Parse/large", 1);
  LaunchRequest request;
  request.benchmarks = listing.benchmarks;
  const PreparedLaunch prepared(spec, listing, request);
  const std::vector<Launch> launches = prepared.finish_each(run(prepared.command(), prepared.limits()));
  unsetenv("BROKEN_ALONE");
  ASSERT_EQ(launches.size(), 3u);
  EXPECT_EQ(launches[0].failure, "");
  EXPECT_EQ(launches[1].failure, "Parse/large: wrong result");
  EXPECT_EQ(launches[2].samples.at(0).series.benchmark, "Sort/a, b");
}

// Tests the example in docs/suite-protocol.md.
TEST(DocumentedExampleAdapter, TurnsAnyProgramIntoASuite) {
  SuiteSpec spec;
  spec.command = {"python3", SWARMPERF_SOURCES "/docs/examples/adapter.py", "printf",
                  "begin\nparse 12.5 ms\nsort 3 us\n"};
  const Listing listing = list_suite(spec);
  ASSERT_EQ(listing.benchmarks.size(), 2u);
  LaunchRequest request;
  request.benchmarks = {listing.benchmarks[1]};
  request.batches = 3;
  const PreparedLaunch prepared(spec, listing, request);
  const Launch launch = prepared.finish(run(prepared.command(), prepared.limits()));
  ASSERT_EQ(launch.failure, "");
  EXPECT_EQ(launch.samples.at(0).series.benchmark, "sort");
  EXPECT_EQ(launch.samples.at(0).values, (std::vector<double>{3e-6, 3e-6, 3e-6}));
}

INSTANTIATE_TEST_SUITE_P(Suites, Adapters, testing::ValuesIn(tool_cases),
                         [](const auto& param_info) { return text_of(param_info.param.kind); });

}  // namespace
}  // namespace harness
