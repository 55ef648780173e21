// Tests setting the iteration count of plain Google Benchmark suites through --benchmark_min_time.
#include <gtest/gtest.h>

#include <fstream>

#include "harness/process/suite.h"
#include "harness/support/temporary.h"

namespace harness {
namespace {

// Parses its flags like Google Benchmark 1.8 and later, or like older versions.
constexpr const char* script = R"(import json, re, sys
flags = dict(a.split("=", 1) for a in sys.argv[1:] if "=" in a)
least = flags.get("--benchmark_min_time", "0.5")
if least.endswith("x") and "old" in sys.argv:
    sys.exit('The value of flag "benchmark_min_time" is expected to be a double')
if re.search(flags["--benchmark_filter"], "BM_Query"):
    row = {"name": "BM_Query", "iterations": int(least[:-1]) if least.endswith("x") else 64, "real_time": 7, "cpu_time": 7, "time_unit": "ns"}
    json.dump({"context": {}, "benchmarks": [row] * int(flags["--benchmark_repetitions"])}, open(flags["--benchmark_out"], "w"))
)";

TEST(IterationsViaMinTime, NewerLibrariesRunTheRequestedNumber) {
  const TemporaryFolder folder;
  std::ofstream(folder.path + "/suite.py") << script;
  SuiteSpec suite;
  suite.name = "queries";
  suite.command = {"python3", folder.path + "/suite.py", "new"};
  EXPECT_TRUE(takes_iterations(suite, {}));
  EXPECT_FALSE(takes_iterations(suite, {"old"}));
  suite.kind = SuiteKind::catch2;
  EXPECT_FALSE(takes_iterations(suite, {})) << "it has other flags";
  suite.kind = SuiteKind::benchmark;

  Listing listing;
  LaunchRequest request;
  Benchmark& query = request.benchmarks.emplace_back();
  query.name = query.suite_name = "BM_Query";
  request.iterations = 1000;
  for (const bool sets_iterations : {true, false}) {
    request.told_by_time = sets_iterations;
    const PreparedLaunch prepared(suite, listing, request);
    const Launch launch = prepared.finish(run(prepared.command(), prepared.limits()));
    ASSERT_EQ(launch.failure, "");
    EXPECT_EQ(launch.samples.at(0).iterations, sets_iterations ? 1000 : 64);
  }
}

}  // namespace
}  // namespace harness
