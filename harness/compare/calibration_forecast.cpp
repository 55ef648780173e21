#include "harness/compare/calibration_forecast.h"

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
  Suite all;
  for (const auto& [arm, suite] : suites_) {
    all.tried += suite.tried;
    all.calibration_s += suite.calibration_s;
    all.later_s += suite.later_s;
  }
  if (all.tried == 0) return std::numeric_limits<double>::infinity();
  double left_s = all.later_s;
  for (const auto& [arm, suite] : suites_) {
    const Suite& like = suite.tried > 0 ? suite : all;
    left_s += suite.left * (like.calibration_s + like.later_s) / like.tried;
  }
  return left_s;
}

}  // namespace harness
