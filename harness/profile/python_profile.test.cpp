#include "harness/profile/python_profile.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

using Shares = std::map<std::string, double>;

TEST(PythonProfile, ComputesSelfTime) {
  ScriptNames names;
  const ScriptTime time = python_time(
      "process 9:\"python3 a.py\";<module> (a.py:1);main (a.py:9);parse (a.py:2) 30\n"
      "process 9:\"python3 a.py\";<module> (a.py:1);main (a.py:9) 10\n",
      names);
  EXPECT_EQ(time.own.hits, 40u);
  EXPECT_EQ(time.own.shares, (Shares{{"main (a.py:9)", 0.25}, {"parse (a.py:2)", 0.75}}));
  EXPECT_TRUE(time.chains.contains("<module> (a.py:1);main (a.py:9);parse (a.py:2)"));
  EXPECT_TRUE(time.is_of_whole_process);
}

TEST(PythonProfile, OmitsFramesOfBenchmarkingTools) {
  ScriptNames names;
  const ScriptTime time = python_time(
      "collect (_pytest/main.py:5) 500\n"
      "test_parse (test_a.py:4);__call__ (pytest_benchmark/fixture.py:150);runner (pytest_benchmark/fixture.py:90) 7\n"
      "test_parse (test_a.py:4);runner (pytest_benchmark/fixture.py:90);parse (a.py:2);step (a.py:7) 20\n",
      names);
  EXPECT_EQ(time.own.shares, (Shares{{"step (a.py:7)", 1}}));
  EXPECT_EQ(time.chains, (Shares{{"parse (a.py:2);step (a.py:7)", 1}}));
  EXPECT_FALSE(time.is_of_whole_process);
}

TEST(PythonProfile, DetectsTheRuntime) {
  Watched watched;
  watched.hits = {{.address = 0x1000, .process = 7}};
  EXPECT_FALSE(runtime_of(watched));
  watched.mappings = {{0x1000, 0x2000, 0, "/usr/lib/libpython3.11.so.1.0", 7}};
  ASSERT_TRUE(runtime_of(watched));
  EXPECT_EQ(runtime_of(watched)->name, "Python 3.11");
  EXPECT_TRUE(runtime_of(watched)->is_python);
  EXPECT_FALSE(runtime_of(watched)->has_function_names);
  watched.made[7] = PerfMap("7f00 10 py::parse:/a.py\n");
  EXPECT_TRUE(runtime_of(watched)->has_function_names);
  watched.mappings = {{0x1000, 0x2000, 0, "/opt/jdk/lib/server/libjvm.so", 7}};
  EXPECT_EQ(runtime_of(watched)->name, "Java");
}

}  // namespace
}  // namespace harness
