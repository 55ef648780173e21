// Finds the commands that run a project's own tests. They become [try] checks in bench.toml, so that `swarmperf try`
// never keeps a change that breaks the program.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/discovery/recipe.h"

namespace setup {

// Returns the test commands of the project in this folder. A CMake project is configured with `cmake_arguments`.
OwnTests find_project_tests(const std::vector<std::string>& cmake_arguments,
                            const std::function<void(const std::string&)>& say);

}  // namespace setup
