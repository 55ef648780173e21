#include "workloads/runtime/agents/deadline.h"

#include <gtest/gtest.h>

namespace {

using namespace workloads::agents;
using namespace std::chrono_literals;

TEST(Deadline, ExpiresUnlessTheTimeoutIsForever) {
  EXPECT_TRUE(Deadline(forever).left() == forever);
  EXPECT_TRUE(Deadline(forever).left(5s) == 5s);
  EXPECT_FALSE(Deadline(forever).is_over());
  for (const Duration expired : {Duration(0), Duration(-5)}) EXPECT_TRUE(Deadline(expired).is_over());
  const Deadline hours(24h);
  EXPECT_FALSE(hours.is_over());
  EXPECT_TRUE(hours.left() <= 24h);
  EXPECT_TRUE(hours.left(1ns) == 1ns);
}

}  // namespace
