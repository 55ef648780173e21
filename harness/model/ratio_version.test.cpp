#include "harness/model/ratio_version.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(RatioVersion, ContinuesOnlyTheHistoriesOfVitest) {
  EXPECT_EQ(ratio_version({.benchmark = "a.bench.js > sum", .version = vitest_version, .lane = "node"}),
            ratio_version({.benchmark = "a.bench.js > sum", .version = 2, .lane = "node"}));
  EXPECT_EQ(ratio_version({.benchmark = "sum", .version = 3, .lane = "node"}), 3);
  EXPECT_EQ(ratio_version({.benchmark = "a > b", .version = 3, .lane = "native"}), 3);
}

}  // namespace
}  // namespace harness
