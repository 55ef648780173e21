#include "harness/compare/sequential_test.h"

#include <gtest/gtest.h>

#include <cmath>
#include <vector>

namespace harness {
namespace {

class BatchGrowth : public testing::Test {
 protected:
  // Judges one pair for each of these log ratios, with a tolerance of 5 %.
  bool stays_short(const std::vector<double>& differences) {
    BenchmarkState state;
    state.measured.task.base_arm = state.measured.task.head_arm = &arm_;
    state.measured.pairs.resize(differences.size());
    gate::Contrast contrast;
    for (const double difference : differences) {
      contrast.base.push_back(1e-6);
      contrast.head.push_back(1e-6 * std::exp(difference));
    }
    state.judged = gate::judge(contrast, 0.05, false);
    EXPECT_EQ(state.judged.judgement.call, gate::Call::open);
    return needs_no_longer_batches(state, rule_);
  }

  Arm arm_;
  SessionRule rule_;
  const std::vector<double> one_outlier_ = {0.2, 0.01, -0.01, 0.005, -0.005, 0, 0.002, -0.002};
};

TEST_F(BatchGrowth, AnOutlierOnlyNeedsMorePairs) {
  EXPECT_TRUE(stays_short(one_outlier_));
  std::vector<double> mirrored = one_outlier_;
  for (double& difference : mirrored) difference = -difference;
  EXPECT_TRUE(stays_short(mirrored));
}

TEST_F(BatchGrowth, NoiseAndCloseCallsNeedLongerBatches) {
  EXPECT_FALSE(stays_short({0.06, -0.05, 0.04, -0.03, 0.03, -0.04, 0.02, -0.02}));
  EXPECT_FALSE(stays_short({0.055, 0.035, 0.05, 0.04, 0.045, 0.03, 0.06, 0.042}));
}

TEST_F(BatchGrowth, SlowStartupOrRequestedPrecisionGetsLongerBatches) {
  rule_.precision = 0.005;
  EXPECT_FALSE(stays_short(one_outlier_));
  rule_.precision = 0;
  arm_.listing.start_s = 1;
  EXPECT_FALSE(stays_short(one_outlier_));
}

}  // namespace
}  // namespace harness
