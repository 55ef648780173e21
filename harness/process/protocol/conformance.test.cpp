// docs/suite-protocol.md, held against real suites: our hosts, a stranger's plain Google Benchmark executable, and
// a script in another language. To add one, add a line to `subjects`.
#include <gtest/gtest.h>
#include <regex.h>

#include <cstdlib>
#include <filesystem>
#include <map>
#include <regex>

#include "harness/process/suite.h"
#include "harness/support/error.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

struct Subject {
  const char* name;
  std::string command;
  std::string needs;  // a file without which it is skipped
  bool declares;
};
const Subject subjects[] = {
    {"native", SWARMPERF_BINARIES "/suite", SWARMPERF_BINARIES "/suite", true},
    {"plain", SWARMPERF_BINARIES "/swarmperf-control", "", true},
    {"node", "node " SWARMPERF_SOURCES "/build/wasm/suite.mjs", SWARMPERF_SOURCES "/build/wasm/suite.mjs", true},
    {"stranger", SWARMPERF_BINARIES "/stranger", "", false},
    {"python", "python3 " SWARMPERF_SOURCES "/harness/process/protocol/example_suite.py", "", true},
};

LaunchRequest request_for(const Benchmark& b) {
  LaunchRequest request;
  request.benchmarks = {b};
  request.min_time_s = 0.002;
  return request;
}

class SuiteConformance : public testing::TestWithParam<Subject> {
 protected:
  void SetUp() override {
    if (!GetParam().needs.empty() && !fs::exists(GetParam().needs)) GTEST_SKIP() << "needs " << GetParam().needs;
    spec_.name = GetParam().name;
    spec_.command = split_arguments(GetParam().command);
    listing_ = list_suite(spec_);
    ASSERT_FALSE(listing_.benchmarks.empty());
  }

  const Benchmark& quick() const {
    for (const Benchmark& b : listing_.benchmarks) {
      for (const char* name : {"core/dot/f32/n=1024", "mix/1024", "core/sum"}) {
        if (b.suite_name == name) return b;
      }
    }
    return listing_.benchmarks[0];
  }
  Launch launch(const Benchmark& b, std::int64_t iterations, std::int64_t batches) {
    LaunchRequest request;
    request.benchmarks = {b};
    request.iterations = iterations;
    request.batches = batches;
    request.min_time_s = 0.002;
    const PreparedLaunch prepared(spec_, listing_, request);
    return prepared.finish(run(prepared.command(), prepared.limits()));
  }

  SuiteSpec spec_;
  Listing listing_;
};

TEST_P(SuiteConformance, ListsUniqueNamesAndSaysWhatItIs) {
  EXPECT_EQ(listing_.declared, GetParam().declares);
  EXPECT_FALSE(listing_.lane.empty());
  EXPECT_EQ(listing_.fixed_iterations, listing_.declared);
}

TEST_P(SuiteConformance, WhatNeedsTwoThreadsIsNotPinnedToOneCore) {
  for (const Benchmark& b : listing_.benchmarks) {
    if (b.name.find("/threads=2") == std::string::npos) continue;
    EXPECT_FALSE(b.single_threaded && b.clock == "wall" && !listing_.pins_threads) << b.name;
    EXPECT_FALSE(b.twin) << b.name;
  }
}

TEST_P(SuiteConformance, MeasuresExactlyWhatWasAsked) {
  const Launch l = launch(quick(), 5, 3);
  ASSERT_EQ(l.failure, "");
  EXPECT_EQ(l.exit, 0);
  ASSERT_FALSE(l.samples.empty());
  const Sample& time = l.samples[0];
  EXPECT_EQ(time.series.benchmark, quick().name);
  EXPECT_EQ(time.series.metric, "time");
  EXPECT_EQ(time.values.size(), 3u) << "one value per batch";
  EXPECT_TRUE(time.iterations == 5 || !listing_.fixed_iterations) << time.iterations;
  for (const double value : time.values) EXPECT_GT(value, 0);
  EXPECT_GT(l.peak_rss_bytes, 0);
}

TEST_P(SuiteConformance, ANameThatItDoesNotHaveIsAFailureAndNotAnEmptySuccess) {
  Benchmark absent = quick();
  absent.suite_name += ".no.such";
  EXPECT_NE(launch(absent, 5, 1).failure, "");
}

TEST_P(SuiteConformance, AnUnknownFlagIsRefused) {
  SuiteSpec odd = spec_;
  odd.command.push_back("--no-such-flag=1");
  EXPECT_THROW(
      {
        const Listing listing = list_suite(odd);
        PreparedLaunch prepared(odd, listing, request_for(quick()));
        const Launch l = prepared.finish(run(prepared.command(), prepared.limits()));
        if (!l.failure.empty()) throw Error(Exit::benchmark, l.failure);
      },
      Error);
}

INSTANTIATE_TEST_SUITE_P(Suites, SuiteConformance, testing::ValuesIn(subjects),
                         [](const auto& p) { return p.param.name; });

// What a name means to a regular expression must mean itself to all that suites read it with: libstdc++'s and the C
// library's of Google Benchmark, JavaScript's, which std::regex follows by default.
TEST(Names, MeanThemselvesToEachRegularExpression) {
  for (const std::string name :
       {"BM_Fill<char[64]>", "a{2}", "a]", "a}", "f(int, int)*", "x|y", "^a$", "1.5+2?", "back\\slash", "a-b/c:1"}) {
    const std::string pattern = "^(" + escaped(name) + ")$";
    EXPECT_TRUE(std::regex_match(name, std::regex(pattern, std::regex::extended))) << pattern;
    EXPECT_TRUE(std::regex_match(name, std::regex(pattern))) << pattern;
    regex_t posix;
    ASSERT_EQ(regcomp(&posix, pattern.c_str(), REG_EXTENDED | REG_NOSUB), 0) << pattern;
    EXPECT_EQ(regexec(&posix, name.c_str(), 0, nullptr, 0), 0) << pattern;
    EXPECT_NE(regexec(&posix, "aa", 0, nullptr, 0), 0) << pattern;
    regfree(&posix);
  }
}

TEST(Names, OfTemplatesOverArraysCanBeMeasured) {
  SuiteSpec spec;
  spec.name = "odd names";
  spec.command = {SWARMPERF_BINARIES "/odd_names"};
  const Listing listing = list_suite(spec);
  EXPECT_EQ(listing.benchmarks.size(), 4u);
  for (const Benchmark& b : listing.benchmarks) {
    const PreparedLaunch prepared(spec, listing, request_for(b));
    const Launch launch = prepared.finish(run(prepared.command(), prepared.limits()));
    ASSERT_EQ(launch.failure, "") << b.name;
    ASSERT_FALSE(launch.samples.empty()) << b.name;
    EXPECT_EQ(launch.samples[0].series.benchmark, b.name);
  }
}

class Strangers : public testing::Test {
 protected:
  static SuiteSpec habits() {
    SuiteSpec spec;
    spec.name = "habits";
    spec.command = {SWARMPERF_BINARIES "/habits"};
    return spec;
  }
  static std::map<std::string, Benchmark> listed(const Listing& listing) {
    std::map<std::string, Benchmark> found;
    for (const Benchmark& b : listing.benchmarks) found[b.name] = b;
    return found;
  }
  Launch launch(const std::string& name, std::int64_t batches = 3) const {
    LaunchRequest request = request_for(listed(listing_).at(name));
    request.batches = batches;
    const PreparedLaunch prepared(spec_, listing_, request);
    return prepared.finish(run(prepared.command(), prepared.limits()));
  }

  const SuiteSpec spec_ = habits();
  const Listing listing_ = list_suite(spec_);
};

TEST_F(Strangers, WhatIsSkippedSaysWhy) {
  const Launch skipped = launch("special");
  EXPECT_EQ(skipped.failure, "this CPU has no AMX");
  EXPECT_TRUE(skipped.skipped);
  EXPECT_FALSE(launch("plain").skipped);
}

TEST_F(Strangers, AggregatesAloneAreAResult) {
  const Launch repeated = launch("repeated/repeats:5");
  ASSERT_EQ(repeated.failure, "");
  EXPECT_EQ(repeated.samples.at(0).values.size(), 1u);
  EXPECT_TRUE(repeated.has_medians);
}

TEST_F(Strangers, ANameThatIsThereTwiceIsOneBenchmark) {
  EXPECT_EQ(listing_.benchmarks.size(), 6u);
  EXPECT_EQ(listed(listing_).at("twice/8").times, 2u);
  EXPECT_EQ(listed(listing_).at("twice/64").times, 1u);
  const Launch twice = launch("twice/8");
  ASSERT_EQ(twice.failure, "");
  EXPECT_EQ(twice.samples.at(0).values.size(), 3u);
}

TEST_F(Strangers, OneThreadIsMeasuredAsATwin) { EXPECT_TRUE(listed(listing_).at("one/threads:1").twin); }

// Google Benchmark reads each flag there, too.
TEST_F(Strangers, FlagsInTheEnvironmentChangeNothing) {
  const std::pair<const char*, const char*> flags[] = {{"BENCHMARK_FORMAT", "json"},
                                                       {"BENCHMARK_FILTER", "plain"},
                                                       {"BENCHMARK_REPORT_AGGREGATES_ONLY", "true"},
                                                       {"BENCHMARK_OUT_FORMAT", "csv"}};
  for (const auto& [name, value] : flags) setenv(name, value, 1);
  EXPECT_EQ(list_suite(spec_).benchmarks.size(), 6u);
  EXPECT_EQ(launch("plain").samples.at(0).values.size(), 3u);
  for (const auto& [name, value] : flags) unsetenv(name);
}

// Suites that do not keep to it: each is a shell command.
Launch launch_of(const std::string& script, double limit_s = 10, bool is_declared = false) {
  SuiteSpec spec;
  spec.name = "odd";
  spec.command = {"/bin/sh", "-c", script, "sh"};
  spec.limit_s = limit_s;
  Listing listing;
  listing.declared = is_declared;
  Benchmark b;
  b.name = b.suite_name = "a";
  const PreparedLaunch prepared(spec, listing, request_for(b));
  return prepared.finish(run(prepared.command(), prepared.limits()));
}
// What such a script needs to know: where the result goes.
const std::string out = "for a; do case $a in --benchmark_out=*) o=${a#*=};; esac; done; ";

TEST(OddSuites, EachFailureHasItsName) {
  const std::vector<std::tuple<std::string, std::string>> cases = {
      {"exit 0", "wrote no results"},
      {"echo 'Could not compile benchmark re' >&2",
       "it wrote no results; its last message: Could not compile benchmark re"},
      {"exit 3", "exit code 3"},
      {"echo no such device >&2; exit 4", "no such device"},
      {"kill -SEGV $$", "signal 11"},
      {out + "echo garbage > $o", "not JSON"},
      {out + "printf '{\"benchmarks\": [{\"name\": \"a\", ' > $o", "cut short"},
      {out + "echo '{\"benchmarks\": []}' > $o", "did not report it"},
      {out + "echo '{\"benchmarks\": [{\"name\":\"a\",\"iterations\":1,\"cpu_time\":0,\"real_time\":1}]}' > $o",
       "not a positive"},
      {out + "echo '{\"benchmarks\": [{\"name\":\"a\",\"iterations\":1,\"cpu_time\":NaN,\"real_time\":1}]}' > $o",
       "not a positive"},
      {out + "echo '{\"benchmarks\": [{\"name\":\"a\",\"iterations\":1,\"cpu_time\":-2,\"real_time\":1}]}' > $o",
       "not a positive"},
      {out + "echo '{\"benchmarks\": [{\"name\":\"a\",\"error_occurred\":true,\"error_message\":\"wrong result: "
             "3\"}]}' > $o",
       "wrong result: 3"},
      {out + "head -c 200000000 /dev/zero > $o; sleep 9", "outgrew"},
  };
  for (const auto& [script, part] : cases) {
    const Launch l = launch_of(script);
    EXPECT_NE(l.failure.find(part), std::string::npos) << script << " -> '" << l.failure << "'";
    EXPECT_TRUE(l.samples.empty()) << script;
  }
}

TEST(OddSuites, ThatDeclareBenchmarksTellASkipFromAnError) {
  const auto answer = [](const std::string& why) {
    return out + "echo '{\"benchmarks\": [{\"name\":\"a\"," + why + "}]}' > $o";
  };
  EXPECT_TRUE(launch_of(answer("\"skipped\":true,\"skip_message\":\"no GPU\""), 10, true).skipped);
  EXPECT_FALSE(launch_of(answer("\"error_occurred\":true,\"error_message\":\"wrong\""), 10, true).skipped);
  EXPECT_TRUE(launch_of(answer("\"error_occurred\":true,\"error_message\":\"wrong\"")).skipped);
  EXPECT_FALSE(launch_of(answer("\"error_occurred\":true,\"error_message\":\"wrong\"") + "; exit 3").skipped);
}

TEST(OddSuites, ListsInTheFormatThatItsCommandAsksForOrNot) {
  SuiteSpec spec;
  spec.name = "json";
  // As newer versions do: the last --benchmark_format counts.
  spec.command = {"/bin/sh", "-c",
                  "for a; do case $a in --benchmark_format=*) g=$a;; esac; done; "
                  "[ $g = --benchmark_format=console ] && echo a || echo '{'",
                  "sh", "--benchmark_format=json"};
  EXPECT_EQ(list_suite(spec).benchmarks.at(0).name, "a");
}

TEST(OddSuites, ANameThatIsTooLongIsToldWithTheLimit) {
  SuiteSpec spec;
  spec.name = "long";
  const auto listing = [&](int bytes) {
    spec.command = {"/bin/sh", "-c",
                    "case $* in *benchmark_filter*) ;; *) printf '%0" + std::to_string(bytes) + "d' 0;; esac", "sh"};
    return list_suite(spec);
  };
  EXPECT_EQ(listing(10000).benchmarks.at(0).name.size(), 10000u);
  try {
    listing(10001);
    ADD_FAILURE();
  } catch (const Error& error) {
    EXPECT_EQ(error.exit, Exit::benchmark);
    EXPECT_NE(std::string(error.what()).find("a name of 10001 bytes, and 10000 are the limit"), std::string::npos)
        << error.what();
  }
}

TEST(OddSuites, OneThatHangsIsEndedWithItsChildren) {
  const Launch l = launch_of("sleep 100 & sleep 100", 0.3);
  EXPECT_NE(l.failure.find("did not end within"), std::string::npos) << l.failure;
  EXPECT_LT(l.elapsed_ns, 100'000'000'000) << "it waited for a child";
}

TEST(OddSuites, OneThatHangsIsAskedToEndFirstSoThatItCanEndItsOwn) {
  const std::string asked = temporary_file();
  const Launch l = launch_of("trap 'echo yes > " + asked + "; exit' TERM; sleep 100 & wait", 0.3);
  EXPECT_NE(l.failure.find("did not end within 0.3 s"), std::string::npos) << l.failure;
  EXPECT_GT(fs::file_size(asked), 0u);
  fs::remove(asked);
}

TEST(OddSuites, AnEndlessStdoutIsDroppedAndAnEndlessStderrKeepsItsEnd) {
  const Launch l = launch_of("yes | head -c 100000000; yes | head -c 10000000 >&2; echo the last word >&2; exit 1");
  EXPECT_NE(l.failure.find("the last word"), std::string::npos) << l.failure;
}

TEST(OddSuites, ACommandThatIsNotThere) {
  SuiteSpec spec;
  spec.name = "absent";
  spec.command = {"./no-such-program"};
  try {
    list_suite(spec);
    FAIL();
  } catch (const Error& error) {
    EXPECT_EQ(error.exit, Exit::benchmark);
    EXPECT_NE(std::string(error.what()).find("cannot start ./no-such-program"), std::string::npos) << error.what();
  }
}

TEST(Arguments, SplitAsAShellWouldWithoutExpansion) {
  using V = std::vector<std::string>;
  EXPECT_EQ(split_arguments("a  b\tc"), (V{"a", "b", "c"}));
  EXPECT_EQ(split_arguments("'a b' \"c d\" e\\ f"), (V{"a b", "c d", "e f"}));
  EXPECT_EQ(split_arguments("$HOME *.cpp `x`"), (V{"$HOME", "*.cpp", "`x`"}));
  EXPECT_EQ(split_arguments("x''y ''"), (V{"xy", ""}));
  EXPECT_TRUE(split_arguments("  ").empty());
  EXPECT_THROW(split_arguments("a 'b"), Error);
}

}  // namespace
}  // namespace harness
