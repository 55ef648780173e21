#include "harness/validate/simulated_nights.h"

#include <gtest/gtest.h>

namespace validate {
namespace {

TEST(Nights, KeepGoodIdeasAndNoOthers) {
  const std::vector<NightRow> rows = night_table({.nights = 1, .ideas = 40, .seed = 5});
  ASSERT_EQ(rows.size(), 6u);
  const NightRow& quiet = rows[0];
  EXPECT_EQ(quiet.worthless.hits, 0u);
  EXPECT_GE(quiet.good_kept.value(), 0.85);
  EXPECT_NEAR(quiet.claimed, quiet.gained, 0.01);
  for (std::size_t i = 3; i < 6; ++i) EXPECT_EQ(rows[i].good_kept.of, 0u) << "there was no good one";
}

}  // namespace
}  // namespace validate
