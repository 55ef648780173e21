// Finds the project's functions that a benchmark entered in the old version, and doesn't in the new one. If it has
// become much faster, that may be why.
#pragma once

#include <string>
#include <vector>

#include "harness/pairing/launcher.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Runs the benchmark in both commits, and returns readable names. It returns none if they're unknown, as in Java.
std::vector<std::string> functions_no_longer_entered(const Task& task, const Version& base, const Version& head);

}  // namespace harness
