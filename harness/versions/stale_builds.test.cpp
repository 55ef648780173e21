// Tests which results are worth a clean build.
#include "harness/versions/stale_builds.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(StaleBuilds, AnUnsureResultOnlyCountsIfItHasConsequences) {
  Verdict verdict;
  verdict.verdict = VerdictKind::unsure;
  verdict.tolerance = 0.05;
  verdict.lo = 0.01;
  verdict.change = 0.04;
  verdict.hi = 0.07;
  EXPECT_TRUE(shows_difference(verdict, true));
  EXPECT_FALSE(shows_difference(verdict, false));
  verdict.verdict = VerdictKind::slower;
  EXPECT_TRUE(shows_difference(verdict, false));
}

}  // namespace
}  // namespace harness
