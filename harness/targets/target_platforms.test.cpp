// Tests which platforms a target names, and how it's narrowed to one of them.
#include "harness/targets/target_platforms.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/targets/places.h"

namespace budget {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

Budget target_on(const std::string& lane) {
  Budget target;
  target.benchmark = "x";
  target.lane = lane;
  return target;
}

TEST(TargetPlatforms, AreTheFamiliesThatALaneNames) {
  EXPECT_THAT(named_platforms(target_on("native/*, node/simd,node/relaxed, !*/scalar")), ElementsAre("native", "node"));
  EXPECT_THAT(named_platforms(target_on("node/relaxed or node/simd")), ElementsAre("node"));
  for (const char* lane : {"", "*/simd", "!native/scalar", "node/* or native/*"})
    EXPECT_THAT(named_platforms(target_on(lane)), IsEmpty()) << lane;
}

TEST(TargetPlatforms, KeepTheirExclusionsAndAlternatives) {
  const Budget on_node = on_platform(target_on("native/*, node/*, !*/scalar"), "node");
  EXPECT_TRUE(fits(on_node, {"x", "own", "node/simd"}));
  EXPECT_FALSE(fits(on_node, {"x", "own", "node/scalar"}));
  EXPECT_FALSE(fits(on_node, {"x", "own", "native/avx2"}));
  EXPECT_EQ(on_platform(target_on("node/relaxed or node/simd"), "node").lane, "node/relaxed or node/simd");
}

}  // namespace
}  // namespace budget
