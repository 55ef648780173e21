// Works out how to install the packages that a Python project's benchmarks import. It uses the tool that the project's
// lock file belongs to, and selects the dependency groups and extras that the user has installed, since the benchmarks
// are known to work with those.
#pragma once

#include <string>
#include <vector>

#include "harness/init/recipe.h"

namespace setup {

// Returns "uv", "poetry" or "pdm" if the project or its workspace has that tool's lock file, or else "".
std::string python_lock_tool();

// Returns the command that installs the locked `package` and starts init with it, or "" if the lock file lacks it.
std::string init_in_locked_environment(const std::string& package);

// Returns "uv run ", for example, if swarmperf was started like that, or else "".
std::string python_runner();

// Returns the steps of a CI job. `tools` are the packages that run the benchmarks.
Preparation python_preparation(const std::vector<std::string>& files, std::vector<std::string> tools);

}  // namespace setup
