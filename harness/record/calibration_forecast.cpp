#include "harness/record/calibration_forecast.h"

#include <limits>

namespace harness {

void CalibrationForecast::tried(const Task& task, double calibration_s, double later_s) {
  Suite& suite = suites_[task.base_arm];
  suite.left -= 1;
  suite.tried += 1;
  suite.calibration_s += calibration_s;
  suite.later_s += later_s;
}

double CalibrationForecast::left_s() const {
  Suite total;
  for (const auto& [arm, suite] : suites_) {
    total.tried += suite.tried;
    total.calibration_s += suite.calibration_s;
    total.later_s += suite.later_s;
  }
  if (total.tried == 0) return std::numeric_limits<double>::infinity();
  double left_s = total.later_s;
  for (const auto& [arm, suite] : suites_) {
    const Suite& reference = suite.tried > 0 ? suite : total;
    left_s += suite.left * (reference.calibration_s + reference.later_s) / reference.tried;
  }
  return left_s;
}

}  // namespace harness
