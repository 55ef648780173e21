#include "harness/compare/calibration_forecast.h"

#include <gtest/gtest.h>

#include <cmath>

namespace harness {
namespace {

TEST(CalibrationForecast, EstimatesEachSuiteSeparately) {
  Arm quick, slow;
  Task quick_task, slow_task;
  quick_task.base_arm = &quick;
  slow_task.base_arm = &slow;
  CalibrationForecast pace;
  for (int i = 0; i < 50; ++i) pace.expect(quick_task);
  for (int i = 0; i < 10; ++i) pace.expect(slow_task);
  EXPECT_TRUE(std::isinf(pace.left_s()));
  for (int i = 0; i < 50; ++i) pace.tried(quick_task, 0.03, 1);
  EXPECT_NEAR(pace.left_s(), 50 + 10 * 1.03, 1e-9) << "nobody knows the slow one yet";
  pace.tried(slow_task, 3, 48);
  EXPECT_NEAR(pace.left_s(), 50 + 48 + 9 * 51, 1e-9) << "of 60 trials, 51 are done";
}

}  // namespace
}  // namespace harness
