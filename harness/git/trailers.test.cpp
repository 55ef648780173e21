#include "harness/git/trailers.h"

#include <gtest/gtest.h>

namespace harness {
namespace {

TEST(Trailers, AreFoundAnywhereInASquashedMessage) {
  const std::vector<Trailer> found = parse_trailers(
      "Squashed commit of the following:\n\n    " +
      std::string("Accept-Slowdown: a.py::f[1: 2] up to +12%: checks: all") +
      "\r\n* accept-slowdown: io/* up to 7.5 %: a log\nAccept-Slowdown: parse\nNo Accept-Slowdown: b up to 5%: c\n");
  ASSERT_EQ(found.size(), 3u);
  EXPECT_EQ(found[0].benchmarks, "a.py::f[1: 2]");
  EXPECT_DOUBLE_EQ(found[0].limit, 0.12);
  EXPECT_EQ(found[0].reason, "checks: all");
  EXPECT_DOUBLE_EQ(found[1].limit, 0.075);
  EXPECT_EQ(found[2].reason, "") << "it has no limit";
}

}  // namespace
}  // namespace harness
