#include "harness/binary/trapped_copy.h"

#include <gtest/gtest.h>

#include <cstdlib>

#include "harness/support/temporary.h"

namespace harness {
namespace {

#if defined(__x86_64__) || defined(__aarch64__)  // Code for other processors isn't analysed.

TEST(TrappedCopy, ExitsWhenItEntersATrappedFunction) {
  const std::string original = SWARMPERF_BINARIES "/swarmperf-control";
  const TemporaryFolder temporary;
  const std::string copy = temporary.path + "/trapped";
  const auto exit_of = [&](const std::set<std::string>& functions) {
    EXPECT_TRUE(write_trapped(original, functions, copy));
    return WEXITSTATUS(std::system(("'" + copy + "' --benchmark_list_tests=true > /dev/null 2>&1").c_str()));
  };
  EXPECT_EQ(exit_of({}), 0);
  EXPECT_EQ(exit_of({"main"}), 99);
  EXPECT_FALSE(write_trapped(original, {"main", "no such function"}, copy)) << "it could be anywhere";
  EXPECT_FALSE(write_trapped("/no/such/file", {"main"}, copy));
  EXPECT_FALSE(write_trapped("/dev/null", {"main"}, copy));
}

#endif

}  // namespace
}  // namespace harness
