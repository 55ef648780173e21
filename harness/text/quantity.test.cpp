#include "harness/text/quantity.h"

#include <gtest/gtest.h>

#include <limits>

#include "harness/text/text.h"

namespace harness {
namespace {

TEST(Change, HasNoPercentageFromOrToZero) {
  constexpr double infinity = std::numeric_limits<double>::infinity();
  Series bytes;
  bytes.kind = MetricKind::bytes;
  EXPECT_EQ(change_text(infinity, bytes), "from 0");
  EXPECT_EQ(change_text(-infinity, bytes), "to 0");
  bytes.better = Better::more;  // now a change for the worse is a decrease
  EXPECT_EQ(change_text(infinity, bytes), "to 0");
}

TEST(Interval, IsUnknownIfBothEndsAreMissing) {
  Verdict v;
  v.change = 0.1, v.error = 0.0625;
  EXPECT_EQ(interval_text(v), "unknown");
  EXPECT_EQ(range_text(v), "unknown");
  v.lo = 0.05;
  EXPECT_EQ(interval_text(v), "[+5 %, inf]");
  v.error = 0, v.lo = v.hi = v.change;
  EXPECT_EQ(interval_text(v), "exact");
}

TEST(Quantity, KeepsTheDigitsOfSmallNumbers) {
  EXPECT_EQ(with_unit(0.00012, "1"), "0.00012");
  EXPECT_EQ(with_unit(-0.012345678, "1"), "-0.01235");
  EXPECT_EQ(with_unit(2.4e-9, "1"), "2.4e-09");
  EXPECT_EQ(with_unit(0.5, "1"), "0.500");
  Series loss;
  loss.kind = MetricKind::count;
  loss.unit = "nats/token";
  EXPECT_EQ(change_text(0.00012, loss), "+0.00012 nats/token");
}

TEST(Quantity, ShowsFractionsAsPercentages) {
  Series accuracy;
  accuracy.kind = MetricKind::share;
  accuracy.unit = "1";
  EXPECT_EQ(with_unit(0.935, shown_unit(accuracy)), "93.5 %");
  EXPECT_EQ(with_unit(0.99999, shown_unit(accuracy)), "99.999 %");
  EXPECT_EQ(with_unit(1, shown_unit(accuracy)), "100 %");
}

}  // namespace
}  // namespace harness
