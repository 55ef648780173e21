#include <gtest/gtest.h>

#include "harness/compare/testing.h"
#include "harness/profile/cause_search.h"

namespace harness {
namespace {

using CauseChoice = Sessions;

TEST_F(CauseChoice, NativeCodeAndWebAssemblyEachGetOneCause) {
  Arm arm;
  arm.suite.kind = SuiteKind::go;  // Its pairs aren't checked for made-up times.
  PairedTask measured;
  measured.task.head_arm = &arm;
  Tools tools{*store_, launcher_, listener_};
  const auto count_causes = [&](const char* worse_platform, const char* other_platform) {
    Verdict worse, other;
    worse.series.benchmark = other.series.benchmark = "softmax";
    worse.series.lane = worse_platform, other.series.lane = other_platform;
    worse.change = 0.2, other.change = 0.1;
    const std::vector<Cause> known = {{"softmax", worse_platform}, {"softmax", other_platform}};
    return find_causes({{&worse, &measured}, {&other, &measured}}, {}, tools, 0, known).size();
  };
  EXPECT_EQ(count_causes("node/simd", "native/avx2"), 2U);
  EXPECT_EQ(count_causes("native/avx2", "node/simd"), 2U);
  EXPECT_EQ(count_causes("native/avx2", "native/sse4"), 1U);
}

}  // namespace
}  // namespace harness
