// Finds the program that a command starts, and derives a suite's name from its command.
#pragma once

#include <string>
#include <vector>

#include "harness/process/starting/started_program.h"

namespace setup {

// Strips wrappers from a command: it returns `./speed 3` for `env A=1 nice -n 5 ./speed 3`. `words` must not be empty,
// and the result never is.
harness::StartedCommand strip_wrappers(std::vector<std::string> words);

// Returns the name of the program, script or module that has the benchmarks, ignoring wrappers: "speed" for
// `env A=1 nice -n 5 python3 speed.py` and for `sh -c 'cd bench && ./speed'`. `words` must not be empty.
std::string suite_name_from_command(const std::vector<std::string>& words);

}  // namespace setup
