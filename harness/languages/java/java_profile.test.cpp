#include "harness/languages/java/java_profile.h"

#include <gtest/gtest.h>

#include <fstream>

#include "harness/support/temporary.h"

namespace harness {
namespace {

TEST(FlightSamples, AreThoseInsideTheBenchmarksLoop) {
  const std::vector<StackSample> samples = parse_flight_samples(R"(jdk.ExecutionSample {
  sampledThread = "worker-1" (javaThreadId = 14)
  stackTrace = [
    org.example.Parser$Token.read(String, int) line: 12
    Main.parse() line: 7
    org.example.jmh_generated.Main_parse_jmhTest.parse_avgt_jmhStub(InfraControl) line: 190
    java.lang.Thread.run() line: 840
  ]
}

jdk.ExecutionSample {
  stackTrace = [
    Main.beforeEachCall() line: 5
    org.example.jmh_generated.Main_parse_jmhTest.parse_avgt_jmhStub(InfraControl) line: 188
  ]
}

jdk.ExecutionSample {
  stackTrace = [
    Main.setup() line: 3
  ]
}
)");
  ASSERT_EQ(samples.size(), 1U);
  ASSERT_EQ(samples[0].frames.size(), 2U);
  EXPECT_EQ(samples[0].frames[0].function, "Parser$Token.read");
  EXPECT_EQ(samples[0].frames[0].file, "org/example/Parser.java");
  EXPECT_EQ(samples[0].frames[0].line, 12);
  EXPECT_EQ(samples[0].frames[1].file, "Main.java");
}

TEST(FlightSamples, IncludeStacksOfTheBenchmarkThatWereCutOff) {
  const auto count = [](const std::string& thread) {
    return parse_flight_samples("sampledThread = \"" + thread + "\"\nstackTrace = [\n  Tree.walk() line: 3\n  ...\n]\n")
        .size();
  };
  EXPECT_EQ(count("Tree.sum-jmh-worker-1"), 1U);
  EXPECT_EQ(count("main"), 0U);
}

TEST(JavaProfile, FindsTheBenchmarksRecordingAmongThoseOfOtherJvms) {
  const TemporaryFolder folder;
  for (const std::string name : {"probe", "other_probe", "fork", "jmh"})
    std::ofstream(folder.path + "/" + name) << (name == "fork" ? "order_avgt_jmhStub" : "ShopBenchmark_order_jmhTest");
  EXPECT_EQ(find_benchmark_recording(folder.path), folder.path + "/fork");
}

}  // namespace
}  // namespace harness
