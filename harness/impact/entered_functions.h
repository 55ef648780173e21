// Runs a benchmark once more to see which functions it enters, and whether it does so while it's timed.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/pairing/launcher.h"
#include "harness/versions/version_pair.h"

namespace harness {

// Returns the project's functions that only the old version enters, which may explain why the benchmark became much
// faster. The result is empty if the functions are unknown, as in Java.
std::vector<std::string> functions_no_longer_entered(const Task& task, const Version& base, const Version& head);

// Leaves out the functions of libraries.
std::vector<std::string> only_project_functions(std::vector<std::string> functions, const Version& version);

// Has the readable name of each function that ran, and whether it may have run during the timing.
using TimedFunctions = std::map<std::string, bool>;

// These run the new version for as long as a long pair would, and return nothing if they can't watch it.
std::optional<TimedFunctions> timed_machine_functions(const Task& task, const std::vector<std::string>& functions);
std::optional<TimedFunctions> timed_script_functions(const Task& task, const Version& head);

}  // namespace harness
