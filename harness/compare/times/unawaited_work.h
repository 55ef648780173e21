// Checks whether a benchmark is only faster because its calls now leave work for later, when the clock has stopped.
#pragma once

#include <string>

#include "harness/pairing/launcher.h"

namespace harness {

// Returns a note for the verdict, or "". `gain_s` is the time that each call seems to save. If the suite's hooks can
// tell (Adapter::reports_unawaited_work), this launches the new version once, and the old one if there's a doubt.
std::string find_unawaited_work(const Task& task, double gain_s, Launcher& launcher);

}  // namespace harness
