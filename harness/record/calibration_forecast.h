// Estimates how long a measurement will take while its benchmarks are still being calibrated. A benchmark that hasn't
// been calibrated yet is expected to take as long as the others in its suite, because a C++ program starts in
// milliseconds, whereas Vitest or JMH takes seconds.
#pragma once

#include <cstddef>
#include <map>

#include "harness/pairing/launcher.h"

namespace harness {

class CalibrationForecast {
 public:
  // Registers a benchmark that will be calibrated.
  void expect(const Task& task) { ++suites_[task.base_arm].left; }
  // Records a finished calibration. Measuring the benchmark will take `later_s`.
  void tried(const Task& task, double calibration_s, double later_s);
  // Returns the seconds until all benchmarks are measured, or infinity until the first calibration has ended.
  double left_s() const;

 private:
  struct Suite {
    double left = 0, tried = 0, calibration_s = 0, later_s = 0;
  };
  std::map<const Arm*, Suite> suites_;
};

}  // namespace harness
