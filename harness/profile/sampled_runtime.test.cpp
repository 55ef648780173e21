#include "harness/profile/sampled_runtime.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(SampledRuntime, IsDetectedByItsFiles) {
  Watched watched;
  watched.hits = {{.address = 0x1000, .process = 7}};
  EXPECT_FALSE(runtime_of(watched));
  watched.mappings = {{0x1000, 0x2000, 0, "/usr/lib/libpython3.11.so.1.0", 7}};
  ASSERT_TRUE(runtime_of(watched));
  EXPECT_EQ(runtime_of(watched)->name, "Python 3.11");
  EXPECT_TRUE(runtime_of(watched)->has_profiler_hook);
  EXPECT_FALSE(runtime_of(watched)->has_function_names);
  watched.made[7] = PerfMap("7f00 10 py::parse:/a.py\n");
  EXPECT_TRUE(runtime_of(watched)->has_function_names);
  watched.mappings = {{0x1000, 0x2000, 0, "/opt/jdk/lib/server/libjvm.so", 7}};
  EXPECT_EQ(runtime_of(watched)->name, "Java");
}

}  // namespace
}  // namespace harness
