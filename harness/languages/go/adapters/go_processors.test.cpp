// Checks that Go gets as many processors in a container as it would choose by itself.
#include "harness/languages/go/adapters/go_processors.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(GoProcessors, FollowAContainersCpuLimit) {
  EXPECT_EQ(default_go_processors(64, std::nullopt), 64);
  EXPECT_EQ(default_go_processors(64, 2.5), 3);
  EXPECT_EQ(default_go_processors(64, 0.5), 2);
  EXPECT_EQ(default_go_processors(4, 16), 4);
  EXPECT_EQ(default_go_processors(1, 0.5), 1);
}

}  // namespace
}  // namespace harness
