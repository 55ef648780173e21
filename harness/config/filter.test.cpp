#include "harness/config/filter.h"

#include <gtest/gtest.h>

#include "harness/config/policy.h"
#include "harness/support/error.h"

namespace harness {
namespace {

TEST(Filter, MatchesAnExactNameLiterally) {
  for (const std::string name : {"!!x", "re:x", "is:x", "a*b?", "f(x)[0]{1}|$^", "a\\b", "--json", "a,b"}) {
    const Filter only({"is:" + name}), others({"!is:" + name});
    EXPECT_TRUE(only.matches(name) && only.asks_for(name) && only.includes()) << name;
    EXPECT_FALSE(only.matches(name + "/8") || only.matches("a" + name) || others.matches(name)) << name;
    EXPECT_TRUE(others.matches(name + "/8")) << name;
  }
  EXPECT_THROW(Filter({"is:"}), Error);
}

TEST(Filter, MatchesBothSpellingsOfAnAccent) {
  const std::string composed = "caf\u00e9", decomposed = "cafe\u0301";
  EXPECT_TRUE(Filter({composed}).asks_for(decomposed) && Filter({"is:" + decomposed}).asks_for(composed));
  EXPECT_TRUE(glob_matches(composed + "/*", decomposed + "/8") && glob_matches(decomposed, composed));
  EXPECT_FALSE(Filter({"!" + composed}).matches(decomposed));
}

TEST(Filter, ReadsOtherPatternsAsSubstringsAndGlobs) {
  EXPECT_TRUE(Filter({"n=6"}).matches("core/dot/n=64"));
  EXPECT_FALSE(Filter({"core*6"}).matches("core/dot/n=64"));
  EXPECT_TRUE(Filter({"core*6?"}).matches("core/dot/n=64"));
  EXPECT_FALSE(Filter({"!!x"}).matches("a!x")) << "what begins with ! excludes";
}

}  // namespace
}  // namespace harness
