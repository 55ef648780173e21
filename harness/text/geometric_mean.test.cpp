#include "harness/text/geometric_mean.h"

#include <gtest/gtest.h>

#include <cmath>

#include "harness/text/effect_text.h"

namespace harness {
namespace {

Verdict time_row(double ratio) {
  Verdict v;
  v.change = std::log(ratio), v.lo = std::log(ratio / 1.1), v.hi = std::log(ratio * 1.1);
  return v;
}

Verdict rate_row(double ratio) {
  Verdict v;
  v.series = {.benchmark = "lookup", .unit = "1/s", .better = Better::more, .kind = MetricKind::count};
  v.base_median = 1000;
  v.change = 1000 * (1 - ratio), v.lo = 1000 * (1 - ratio * 1.1), v.hi = 1000 * (1 - ratio / 1.1);
  return v;
}

TEST(GeometricMean, TakesTimesAndRatesButNoOtherFigures) {
  Verdict size = time_row(9), competitor = time_row(9), failed;
  size.series.kind = MetricKind::bytes;
  competitor.series.impl = "eigen";
  const std::vector rows = {time_row(0.5), rate_row(0.32), size, competitor, failed};
  EXPECT_EQ(geometric_mean_text(rows), "Geometric mean of 2 times: +25.0 % [+13.6 %, +37.5 %]");
}

TEST(GeometricMean, CountsUnchangedCodeAsEqual) {
  Verdict unchanged;
  unchanged.unmeasured = Unmeasured::unchanged_code;
  std::vector rows = {time_row(2), unchanged};
  EXPECT_EQ(geometric_mean_text(rows), "");
  rows.push_back(time_row(4));
  EXPECT_NEAR(geometric_mean_of(rows).value_or(GeometricMean()).ratio, 2, 1e-12);
}

TEST(EffectText, IsTheSameForASlowerRateAsForItsTime) {
  for (const double ratio : {1.25, 2.5}) EXPECT_EQ(effect_text(rate_row(1 / ratio)), effect_text(time_row(ratio)));
}

}  // namespace
}  // namespace harness
