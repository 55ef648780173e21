// Finds the project's functions that a benchmark entered in the old version but no longer enters. They may explain why
// the benchmark became much faster.
#pragma once

#include <string>
#include <vector>

#include "harness/pairing/launcher.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Runs the benchmark in both commits, and returns readable names. The result is empty if the functions are unknown, as
// in Java.
std::vector<std::string> functions_no_longer_entered(const Task& task, const Version& base, const Version& head);

}  // namespace harness
