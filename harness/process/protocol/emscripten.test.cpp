#include "harness/process/protocol/emscripten.h"

#include <gtest/gtest.h>

#include "harness/process/protocol/gbench_json.h"

namespace harness {
namespace {

std::string printed_result(const std::string& name) {
  return "    {\n      \"name\": \"" + name + "\",\n      \"run_type\": \"iteration\",\n      \"iterations\": 100,\n" +
         "      \"real_time\": 5.0e+02,\n      \"cpu_time\": 5.0e+02,\n      \"time_unit\": \"ns\"\n    }";
}

TEST(PrintedBenchmarkJson, LeavesOutWhatTheBenchmarksPrint) {
  for (const std::string noise : {"", "hello\n", "no newline", "{\n  \"rows\": [1,\n    }\n"}) {
    const std::string output = noise + "{\n  \"context\": {\n    \"caches\": [\n    ]\n  },\n  \"benchmarks\": [\n" +
                               noise + printed_result("first") + noise + ",\n" + printed_result("second") +
                               "\n  ]\n}\n" + noise;
    const std::vector<Entry> entries = parse_gbench_json(printed_benchmark_json(output)).entries;
    ASSERT_EQ(entries.size(), 2) << noise;
    EXPECT_EQ(entries[1].name, "second");
    EXPECT_DOUBLE_EQ(entries[1].real_time_s, 5e-7);
  }
}

TEST(PrintedBenchmarkJson, IsEmptyIfTheProgramPrintedATable) {
  EXPECT_EQ(printed_benchmark_json("BM_Count  575 ns  575 ns  1065896\n"), "");
}

}  // namespace
}  // namespace harness
