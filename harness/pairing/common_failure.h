// Finds benchmarks that fail the same way in both versions, which means that the change isn't to blame.
#pragma once

#include <string>

#include "harness/pairing/launcher.h"

namespace harness {

// Returns the message with which both launches failed, without the benchmark's name and the build folder. Returns "" if
// either launch didn't fail, or if their messages differ.
std::string common_failure(const Task& task, const Launch& base, const Launch& head);

}  // namespace harness
