#include "harness/compare/times/duration_estimate.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace harness {
namespace {

class DurationEstimate : public testing::Test {
 protected:
  // Adds a benchmark that was calibrated alone. Each version measures for 10 ms, and spends `overhead_s` otherwise.
  TimeState& add_benchmark(double overhead_s) {
    Task task;
    task.base_arm = task.head_arm = &arm_;
    task.pairing = Pairing::twin;
    task.measured_s = 0.01;
    states_.emplace_back(PairedTask{.task = task, .pair_s = 2 * (overhead_s + task.measured_s)}).plan.usual_task = task;
    return states_.back();
  }

  Arm arm_;
  std::vector<TimeState> states_;
};

TEST_F(DurationEstimate, NeedsAPairOfEachBenchmarkWithShortBatches) {
  add_benchmark(0.4).plan.usual_task.reset();
  add_benchmark(0.4).measured.failure = "head: exit code 1";
  EXPECT_TRUE(can_estimate_duration(states_));
  add_benchmark(0.4);
  EXPECT_FALSE(can_estimate_duration(states_));
  states_.back().measured.pairs.emplace_back();
  EXPECT_TRUE(can_estimate_duration(states_));
}

TEST_F(DurationEstimate, PlansEachLongPairOfCatch2FromTheLatestShortPair) {
  arm_.suite.kind = SuiteKind::catch2;
  arm_.listing.takes_several = true;
  arm_.listing.start_s = 2.5;  // Catch2 examines the clock for that long, but not on a shared core.
  for (int i = 0; i < 20; ++i) {
    TimeState& state = add_benchmark(0.01);
    state.measured.together = 20;
    state.measured.task.base.suite_name = std::to_string(i) + "/all";
    state.plan.usual_pairs = 8;
    state.long_runs.is_needed = true;
  }
  const double round_s = 20 * 2 * (0.01 + 0.01),
               long_pairs_s = estimated_duration_s(pointers_to(states_), 0) - 8 * round_s;
  EXPECT_GT(long_pairs_s, 20 * 2 * 0.5);
  EXPECT_LT(long_pairs_s, 20 * (2 * 0.5 + round_s)) << "starting a process can't take longer than a whole round";
}

TEST_F(DurationEstimate, UsesTheHistoryIfThereIsOne) {
  add_benchmark(0).plan.usual_pairs = 24;
  EXPECT_NEAR(estimated_duration_s(pointers_to(states_), 0), 24 * 2 * 0.01, 1e-9);
}

TEST_F(DurationEstimate, AllowsForOtherProgramsInPlannedBatchesOnly) {
  add_benchmark(0.05);
  EXPECT_NEAR(estimated_duration_s(pointers_to(states_), 0.5), 8 * 2 * (0.05 + 1.5 * 0.01), 1e-9);
  states_[0].measured.pairs.emplace_back();
  EXPECT_NEAR(estimated_duration_s(pointers_to(states_), 0.5), 7 * 2 * (0.05 + 0.01), 1e-9);
}

}  // namespace
}  // namespace harness
