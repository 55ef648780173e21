#include "harness/targets/target.h"

#include <gtest/gtest.h>

#include "harness/targets/score.h"

namespace budget {
namespace {

using harness::MetricKind;

harness::BudgetResult result_for(const std::string& target, double value, const std::string& unit,
                                 MetricKind kind = MetricKind::count) {
  harness::StoredSeries stored;
  stored.series.benchmark = "loss";
  stored.series.unit = unit;
  stored.series.kind = kind;
  stored.series.exact = true;
  harness::Point point;
  point.launches = {value};
  Sources sources;
  sources.series = {stored};
  sources.newest = [&](std::int64_t) { return std::optional(point); };
  Budget b;
  b.target = parse_target(target, "target");
  b.benchmark = "loss";
  return evaluate(b, sources);
}

TEST(NumericTarget, IsPlainOrInTheUnitOfItsSuite) {
  EXPECT_EQ(result_for("< 900", 1000, "1").status, "missed");
  EXPECT_EQ(result_for("-2..0.5", -1, "1").status, "met");
  EXPECT_EQ(result_for(">= 100 tokens/s", 1000, "tokens/s").status, "met");
  EXPECT_EQ(result_for(">= 100", 10, "tokens/s").status, "missed");
  EXPECT_EQ(result_for("< 5 MB", 6, "MB").status, "missed");
  EXPECT_EQ(result_for("< 2 GB", 1900, "MB").status, "met");
}

TEST(NumericTarget, IsUnmeasuredIfTheUnitDiffers) {
  EXPECT_EQ(result_for("> 1 token/s", 5, "tokens/s").status, "unmeasured");
  EXPECT_EQ(result_for("< 50", 1, "s", MetricKind::time).note,
            "loss is measured in s, the target is in plain numbers; correct the target's unit");
  EXPECT_EQ(result_for("> 90", 0.95, "1", MetricKind::share).status, "unmeasured");
}

TEST(NumericTarget, MayBeNegative) {
  EXPECT_EQ(metric_score(parse_target(">= -2", ""), -4), 50);
  EXPECT_EQ(metric_score(parse_target(">= -2", ""), 1), 100);
  EXPECT_EQ(metric_score(parse_target("< -2", ""), -1), 50);
}

}  // namespace
}  // namespace budget
