#include "harness/pairing/same_work.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

Counts work(double parse, double hash, double stalls) {
  Counts counts;
  counts.instructions = parse + hash;
  counts.by_function = {{"parse", parse}, {"hash", hash}};
  counts.stalls = stalls;
  return counts;
}

TEST(SameWork, RequiresEqualCountsPerFunction) {
  const Counts base = work(1000, 500, 100);
  EXPECT_TRUE(is_same_work(base, base, 0.05));
  EXPECT_TRUE(is_same_work(base, work(1010, 500, 100), 0.05)) << "two thirds of a per cent";
  EXPECT_FALSE(is_same_work(base, work(1020, 500, 100), 0.05));
  EXPECT_FALSE(is_same_work(base, work(980, 500, 100), 0.05)) << "less work may be faster";
  EXPECT_FALSE(is_same_work(base, work(500, 1000, 100), 0.05)) << "as many instructions, but others";
}

// Traversing a matrix by columns executes the same instructions as by rows, but stalls on every element.
TEST(SameWork, RequiresEqualStalls) {
  const Counts base = work(1000, 500, 500);
  EXPECT_TRUE(is_same_work(base, work(1000, 500, 540), 0.05));
  EXPECT_FALSE(is_same_work(base, work(1000, 500, 560), 0.05));
  EXPECT_FALSE(is_same_work(base, work(1000, 500, 5000), 0.05));
}

TEST(SameWork, DependsOnTheTolerance) {
  const Counts base = work(1000, 500, 0), head = work(1010, 500, 0);
  EXPECT_FALSE(is_same_work(base, head, 0.01));
  EXPECT_TRUE(is_same_work(base, base, 0));
}

}  // namespace
}  // namespace harness
