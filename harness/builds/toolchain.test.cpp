#include "harness/builds/toolchain.h"

#include <gtest/gtest.h>

#include <cstdlib>

namespace harness {
namespace {

// Otherwise, a cached base built without such a setting could be compared with a head built with it.
TEST(Toolchain, IncludesVariablesThatAffectTheBuild) {
  for (const char* name : {"CPLUS_INCLUDE_PATH", "GOAMD64", "CARGO_PROFILE_BENCH_LTO"}) {
    setenv(name, "a=b", 1);
    EXPECT_EQ(build_variables()[name], "a=b") << name;
    unsetenv(name);
    EXPECT_FALSE(build_variables().contains(name)) << name;
  }
}

}  // namespace
}  // namespace harness
