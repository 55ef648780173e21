// Tests how a session judges a benchmark whose operations handle more items than before.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/compare/times/sampling.h"

namespace harness {
namespace {

Launch launch(double time_s, double items) {
  Launch launch;
  Sample time{{.benchmark = "a"}, 100, {time_s, 1.01 * time_s}}, rate = time;
  rate.series.metric = "items_per_second", rate.series.unit = "1/s";
  rate.series.kind = MetricKind::count, rate.series.primary = false;
  rate.values = {items / time.values[0], items / time.values[1]};
  launch.samples = {time, rate};
  return launch;
}

TEST(SessionWithChangedWork, ScalesTimesToTheOldAmount) {
  TimeState state;
  for (int i = 0; i < 8; ++i) state.measured.pairs.push_back({launch(1e-6, 10), launch(1.9e-6, 20)});
  const gate::Contrast contrast = contrast_of(state.measured);
  EXPECT_NEAR(contrast.head[0] / contrast.base[0], 0.95, 1e-9);
  EXPECT_NEAR(contrast.compared[0][1] / contrast.compared[0][0], 0.95, 1e-9);
  EXPECT_THAT(evidence_of(state).remark.text(),
              testing::HasSubstr("each operation now handles 20 items instead of 10 items"));
}

TEST(SessionWithChangedWork, KeepsTheTimesOfABenchmarkThatWasNotEdited) {
  TimeState state;
  state.measured.task.has_equal_files = true;
  for (int i = 0; i < 8; ++i) state.measured.pairs.push_back({launch(1e-6, 10), launch(2e-6, 20)});
  const gate::Contrast contrast = contrast_of(state.measured);
  EXPECT_NEAR(contrast.head[0] / contrast.base[0], 2, 1e-9);
}

}  // namespace
}  // namespace harness
