#include "harness/text/progress.h"

#include <gtest/gtest.h>

#include <limits>

namespace harness {
namespace {

TEST(Progress, OmitsUnknownEstimates) {
  constexpr double unknown = std::numeric_limits<double>::infinity();
  EXPECT_EQ(progress_text(0, unknown, "trying parse"), "trying parse");
  EXPECT_EQ(progress_text(0.5, unknown, "parse"), " 50 %  parse");
  EXPECT_EQ(progress_text(0, 90, "parse"), "  0 %  1 m 30 s left  parse");
  EXPECT_EQ(progress_text(1.2, 0, "parse"), "100 %  under 1 s left  parse");
}

TEST(Progress, ThePercentageNeverDecreases) {
  RisingShare share;
  EXPECT_DOUBLE_EQ(*share.next(0.72), 0.72);
  EXPECT_DOUBLE_EQ(*share.next(0.66), 0.72);
  EXPECT_DOUBLE_EQ(*share.next(0.93), 0.93);
  EXPECT_DOUBLE_EQ(*share.next(0.62), 0.93);
  EXPECT_DOUBLE_EQ(*share.next(0.81), 0.965) << "it moves on before the estimate has caught up";
  EXPECT_DOUBLE_EQ(*share.next(1), 1);
  EXPECT_EQ(share.next(0.1), std::nullopt) << "bisect measures the next commit";
  EXPECT_EQ(share.next(0.5), std::nullopt);
}

}  // namespace
}  // namespace harness
