// Tests with a JavaScript suite in which a change alters one function.
#include "harness/impact/executed_functions.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "harness/support/temporary.h"

namespace harness {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

using Names = std::set<std::string>;

ExecutedFunctions read_trace(const std::string& lines) {
  const TemporaryFolder temporary;
  std::ofstream(temporary.path + "/functions") << lines;
  return read_executed_functions(temporary.path + "/functions");
}

std::string benchmark_record(const std::string& benchmark, const std::string& before, const std::string& measured,
                             const std::string& texts = "", const std::string& thread = "1/0") {
  return R"({"thread":")" + thread + R"(","benchmark":")" + benchmark + R"(","before":[)" + before +
         R"(],"measured":[)" + measured + R"(],"texts":{)" + texts + "}}\n";
}

const char* const parse = R"("lib/a.js .1")";
const char* const format = R"("lib/a.js .2")";

std::string texts(const std::string& parse_body) {
  return std::string(parse) + R"(:["parse","parse\n)" + parse_body + R"("],)" + format +
         R"(:["","\ntext => `${text}`"])";
}

const std::string original_trace =
    benchmark_record("parse", "", parse, texts("text.split()")) + benchmark_record("format", parse, format);
const std::string edited_trace =
    benchmark_record("parse", "", parse, texts("text.split(1)")) + benchmark_record("format", parse, format);

TEST(ExecutedFunctions, AreIdentifiedByFileAndPosition) {
  const ExecutedFunctions executed = read_trace(original_trace);
  EXPECT_TRUE(executed.has_file("lib/a.js"));
  EXPECT_FALSE(executed.has_file("lib/a"));
  EXPECT_THAT(executed.names_of({"lib/a.js .1", "lib/a.js .2"}), ElementsAre("parse (lib/a.js)", "lib/a.js"));
}

TEST(ExecutedFunctions, AreUnknownIfAThreadDidNotReport) {
  EXPECT_THAT(read_trace(R"({"thread":"1/1"})"
                         "\n" +
                         original_trace)
                  .benchmarks,
              IsEmpty());
}

TEST(ExecutedFunctions, AreUnknownIfARecordIsTruncated) {
  EXPECT_THAT(read_trace(original_trace + R"({"thread":"2/0","beside":["lib/)").benchmarks, IsEmpty());
}

TEST(ExecutedFunctions, AreUnknownIfTwoProcessesShareABenchmarkName) {
  EXPECT_THAT(read_trace(original_trace + benchmark_record("parse", "", format, "", "2/0")).benchmarks, IsEmpty());
}

TEST(ExecutedFunctions, ASupervisorThreadAffectsAllBenchmarks) {
  const auto unaffected_with = [](const std::string& function) {
    const std::string supervisor = R"({"thread":"1/1","beside":[)" + function +
                                   R"(],"texts":{}})"
                                   "\n";
    // Each benchmark runs in its own thread, so the others leave no state behind.
    const std::string other = benchmark_record("format", "", format, "", "1/2");
    return find_unaffected_benchmarks(
        read_trace(original_trace),
        read_trace(benchmark_record("parse", "", parse, texts("text.split(1)")) + other + supervisor),
        [](const Names&) { return ExecutedFunctions(); });
  };
  EXPECT_EQ(unaffected_with(format), Names{"format"});
  EXPECT_EQ(unaffected_with(parse), Names());
}

TEST(ExecutedFunctions, ABenchmarkIsRerunAloneIfAnEarlierOneRanChangedCode) {
  Names requested;
  const auto run = [&](const Names& benchmarks) {
    requested = benchmarks;
    return read_trace(benchmark_record("format", "", format, texts("text.split(1)")));
  };
  const ExecutedFunctions before = read_trace(original_trace), now = read_trace(edited_trace);
  // The function's text is reported with the first benchmark, but the function doesn't run.
  EXPECT_EQ(find_unaffected_benchmarks(before, now, run), Names{"format"});
  EXPECT_EQ(requested, Names{"format"});
  EXPECT_THAT(altered_functions_of("parse", before, now), ElementsAre("lib/a.js .1"));
  EXPECT_THAT(altered_functions_of("format", before, now), IsEmpty());
}

TEST(ExecutedFunctions, StartUpCodeAffectsAllBenchmarks) {
  int runs = 0;
  const auto run = [&](const Names&) {
    ++runs;
    return read_trace(benchmark_record("format", parse, format, texts("text.split(1)")));
  };
  EXPECT_THAT(find_unaffected_benchmarks(read_trace(original_trace), read_trace(edited_trace), run), IsEmpty());
  EXPECT_LT(runs, 3);
}

TEST(ExecutedFunctions, ChangedCodeAffectsOnlyLaterBenchmarksOfTheSameThread) {
  const ExecutedFunctions now =
      read_trace(benchmark_record("parse", "", parse, texts("text.split(1)")) +
                 benchmark_record("elsewhere", "", format, "", "1/2") + benchmark_record("format", "", format));
  EXPECT_EQ(
      find_unaffected_benchmarks(read_trace(original_trace), now, [](const Names&) { return ExecutedFunctions(); }),
      Names{"elsewhere"});
}

TEST(ExecutedFunctions, CommentsOfAFunctionDoNotCount) {
  const ExecutedFunctions now = read_trace(benchmark_record("parse", "", parse, texts("// Splits.\\n  text.split()")));
  EXPECT_THAT(altered_functions_of("parse", read_trace(original_trace), now), IsEmpty());
}

}  // namespace
}  // namespace harness
