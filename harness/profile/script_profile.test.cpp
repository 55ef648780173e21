#include "harness/profile/script_profile.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(ScriptTime, IsAttributedToFunctionsAndCallChains) {
  ScriptNames names;
  const ScriptTime time = script_time("6 a (x.js:1);b (x.js:5)\n3 b (x.js:5)\n1 [garbage collector]\n", names);
  EXPECT_EQ(time.own.hits, 10u);
  EXPECT_DOUBLE_EQ(time.own.shares.at("b (x.js:5)"), 0.9);
  EXPECT_DOUBLE_EQ(time.own.shares.at("[garbage collector]"), 0.1);
  EXPECT_DOUBLE_EQ(time.chains.at("a (x.js:1);b (x.js:5)"), 0.6);
  EXPECT_FALSE(time.own.shares.contains("a (x.js:1)")) << "it took no time itself";
}

TEST(ScriptTime, RecognisesAFunctionThatMovedToAnotherLine) {
  ScriptNames names;
  script_time("1 b (x.js:5)\n", names);
  const ScriptTime moved = script_time("1 b (x.js:17)\n1 b (y.js:17)\n1 odd (x.js:)\n", names);
  EXPECT_EQ(moved.own.shares.size(), 3u);
  EXPECT_TRUE(moved.own.shares.contains("b (x.js:5)"));
  EXPECT_TRUE(moved.own.shares.contains("b (y.js:17)"));
}

TEST(ScriptTime, HasNoHitsForAnEmptyProfile) {
  ScriptNames names;
  EXPECT_EQ(script_time("", names).own.hits, 0u);
}

}  // namespace
}  // namespace harness
