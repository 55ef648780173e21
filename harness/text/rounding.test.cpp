#include "harness/text/rounding.h"

#include <gtest/gtest.h>

#include <cmath>

#include "harness/text/rate.h"
#include "harness/text/text.h"

namespace harness {
namespace {

std::string change_with_interval(double ratio, double low, double high) {
  Verdict v;
  v.series.kind = MetricKind::time;
  v.change = std::log(ratio), v.lo = std::log(low), v.hi = std::log(high), v.error = 0.01;
  return change_text(*v.change, v) + " " + interval_text(v);
}

TEST(Rounding, FollowsTheIntervalOfAChange) {
  EXPECT_EQ(change_with_interval(1.081, 1.079, 1.083), "+8.1 % [+7.9 %, +8.3 %]");
  EXPECT_EQ(change_with_interval(1.408, 1.263, 1.567), "+41 % [+26 %, +57 %]");
  EXPECT_EQ(change_with_interval(2.93, 2.71, 3.24), "2.9x slower [2.7x slower, 3.2x slower]");
  EXPECT_EQ(change_with_interval(14.011, 12.388, 15.847), "14x slower [12x slower, 16x slower]");
  EXPECT_EQ(change_with_interval(177, 143, 217), "180x slower [140x slower, 220x slower]");
}

TEST(Rounding, RoundsAChangeOnlyOnce) {
  EXPECT_EQ(change_with_interval(0.9551, 0.7951, 1.1049), "-4 % [-20 %, +10 %]");
  EXPECT_EQ(change_with_interval(2.9496, 2.71, 3.24), "2.9x slower [2.7x slower, 3.2x slower]");
}

TEST(Rounding, FollowsTheIntervalOfATime) {
  EXPECT_EQ(quantity_within(57.64e-6, 21e-6, "s", false).text(), "58 us");
  EXPECT_EQ(quantity_within(57.64e-6, 2e-6, "s", false).text(), "57.6 us");
  EXPECT_EQ(quantity_within(229.1e-9, 7e-6, "s", false).text(), "200 ns");
  EXPECT_EQ(quantity_within(980e-9, 3e-6, "s", false).text(), "1.0 us");
  EXPECT_EQ(quantity_within(57.64e-6, 0, "s", false).text(), "57.64 us");
}

}  // namespace
}  // namespace harness
