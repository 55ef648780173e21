#include "harness/profile/perf_map.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(PerfMap, NamesPythonAndJavaFunctions) {
  const PerfMap map(
      "7f10 10 py::Parser.parse:/project/parse.py\n"
      "0x0000000000007f00 0x0000000000000010 void com.example.Parser.parse(java.lang.String, int)\n"
      "7f40 20 Interpreter\n"
      "7f60 8 StubRoutines (1)\n"
      "garbage\n");
  ASSERT_NE(map.at(0x7f1f), nullptr);
  EXPECT_EQ(map.at(0x7f1f)->name, "Parser.parse (parse.py)");
  EXPECT_TRUE(map.at(0x7f1f)->is_python);
  EXPECT_EQ(map.at(0x7f0f)->name, "com.example.Parser.parse");
  EXPECT_FALSE(map.at(0x7f0f)->is_python);
  EXPECT_EQ(map.at(0x7f40)->name, "[Interpreter]");
  EXPECT_EQ(map.at(0x7f60)->name, "[StubRoutines (1)]");
  EXPECT_EQ(map.at(0x7f20), nullptr);
  EXPECT_EQ(map.at(0x7eff), nullptr);
  EXPECT_TRUE(PerfMap("").empty());
}

TEST(PerfMap, KeepsExistingJavaOptions) {
  Command command;
  command.added["JAVA_TOOL_OPTIONS"] = "-Djmh.ignoreLock=true";
  ask_for_perf_map(command);
  EXPECT_TRUE(command.added["JAVA_TOOL_OPTIONS"].starts_with("-Djmh.ignoreLock=true -XX:+IgnoreUnrecognized"));
  EXPECT_EQ(command.added["PYTHONPERFSUPPORT"], "1");
}

}  // namespace
}  // namespace harness
