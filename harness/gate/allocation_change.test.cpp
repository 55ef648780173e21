// Checks which pairs of counts are a clear change, and that noise rarely is one.
#include "harness/gate/allocation_change.h"

#include <gtest/gtest.h>

#include <random>
#include <vector>

namespace gate {
namespace {

using AllocationValues = std::vector<double>;

AllocationShift shift_of_calls(const AllocationValues& base, const AllocationValues& head) {
  return allocation_shift(base, head, 0.5);
}

TEST(AllocationShift, OneExtraAllocationIsDetectedAfterFivePairs) {
  EXPECT_EQ(shift_of_calls({1000}, {1001}), AllocationShift::open);
  EXPECT_EQ(shift_of_calls(AllocationValues(5, 1000), AllocationValues(5, 1001)), AllocationShift::more);
  EXPECT_EQ(shift_of_calls(AllocationValues(5, 1), AllocationValues(5, 0)), AllocationShift::fewer);
}

TEST(AllocationShift, PairingCancelsSharedVariation) {
  EXPECT_EQ(shift_of_calls({10, 50, 30, 20, 40}, {11, 51, 31, 21, 41}), AllocationShift::more);
}

TEST(AllocationShift, ALargeChangeIsClearDespiteNoise) {
  EXPECT_EQ(shift_of_calls({12, 12, 12, 12, 12}, {700, 1300, 900, 1100, 1000}), AllocationShift::more);
}

TEST(AllocationShift, RoundingIsNotAChange) {
  EXPECT_EQ(shift_of_calls({9.985}, {10.01}), AllocationShift::none);
  EXPECT_EQ(shift_of_calls({9, 10, 9, 9, 10}, {10, 10, 10, 9, 9}), AllocationShift::unsteady);
}

TEST(AllocationShift, NoiseIsRarelyReportedAsAChange) {
  std::mt19937_64 random(1);
  std::normal_distribution<double> count(1000, 50);
  int clear = 0;
  for (int run = 0; run < 10'000; ++run) {
    AllocationValues base(allocation_pairs), head(allocation_pairs);
    for (double& value : base) value = count(random);
    for (double& value : head) value = count(random);
    const AllocationShift shift = shift_of_calls(base, head);
    clear += shift == AllocationShift::more || shift == AllocationShift::fewer ? 1 : 0;
  }
  EXPECT_LE(clear, 10);
}

TEST(AllocationShift, AtMostOneOutlierIsTolerated) {
  const AllocationValues base(5, 100);
  EXPECT_TRUE(stays_within(base, AllocationValues{101, 99, 140, 100, 102}, 5));
  EXPECT_FALSE(stays_within(base, AllocationValues{101, 99, 140, 100, 120}, 5));
  EXPECT_FALSE(stays_within(AllocationValues{100, 100}, AllocationValues{100, 140}, 5));
}

}  // namespace
}  // namespace gate
