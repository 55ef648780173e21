#include "harness/record/calibration_forecast.h"

#include <gtest/gtest.h>

#include <cmath>

namespace harness {
namespace {

TEST(CalibrationForecast, EstimatesEachSuiteSeparately) {
  Arm quick, slow;
  Task quick_task, slow_task;
  quick_task.base_arm = &quick;
  slow_task.base_arm = &slow;
  CalibrationForecast forecast;
  for (int i = 0; i < 50; ++i) forecast.expect(quick_task);
  for (int i = 0; i < 10; ++i) forecast.expect(slow_task);
  EXPECT_TRUE(std::isinf(forecast.left_s()));
  for (int i = 0; i < 50; ++i) forecast.tried(quick_task, 0.03, 1);
  EXPECT_NEAR(forecast.left_s(), 50 + 10 * 1.03, 1e-9) << "nobody knows the slow one yet";
  forecast.tried(slow_task, 3, 48);
  EXPECT_NEAR(forecast.left_s(), 50 + 48 + 9 * 51, 1e-9) << "of 60 trials, 51 are done";
}

}  // namespace
}  // namespace harness
