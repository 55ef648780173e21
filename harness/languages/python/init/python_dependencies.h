// Works out how to install the packages that a Python project's benchmarks import. It uses the tool that the project's
// lock file belongs to, and selects the dependency groups and extras that the user has installed, since the benchmarks
// are known to work with those.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/discovery/recipe.h"

namespace setup {

// Returns the tool that installs the project in the current folder, such as "uv" or "pip".
std::string python_lock_tool();

// Returns the commands that make an environment with the project, its dependencies and the `tools`, which run the
// benchmarks. An extra or a group is added for each of the `missing_modules`, if one has it. Returns none if the
// project declares no dependencies and generates no module.
std::vector<std::string> python_environment_commands(const std::vector<std::string>& files,
                                                     const std::vector<std::string>& tools,
                                                     const std::string& environment,
                                                     const std::set<std::string>& missing_modules);

// Returns whether the project's declarations or its lock file name this package.
bool is_declared_package(const std::vector<std::string>& files, const std::string& package);

// Returns "uv run ", for example, if swarmperf was started like that, or else "".
std::string python_runner();

// Returns the steps of a CI job. `own_python` is the interpreter that the build makes. If it's "", the job installs the
// packages.
Preparation python_preparation(const std::vector<std::string>& files, const std::vector<std::string>& tools,
                               const std::string& own_python);

}  // namespace setup
