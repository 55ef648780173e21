// Earlier names for the declarations of the header below.
#pragma once

#include "harness/pairing/launcher.h"

namespace harness {

using Sharing = CoreSharingCheck;
inline Launch pilot(Task& task, const Effort& effort, Launcher& launcher, Random& random) {
  return calibrate(task, effort, launcher, random);
}
inline std::vector<Launch> pilot_together(std::span<Task* const> tasks, const Effort& effort, Launcher& launcher,
                                          Random& random) {
  return calibrate_together(tasks, effort, launcher, random);
}
inline Launch pilot_head(Task task, const Effort& effort, Launcher& launcher, Random& random) {
  return calibrate_head(std::move(task), effort, launcher, random);
}
inline double longer_than_pilot_s(const Task& task, double measured_s) {
  return longer_than_calibration_s(task, measured_s);
}
inline Task briefly(Task task) { return with_brief_launches(std::move(task)); }

}  // namespace harness
