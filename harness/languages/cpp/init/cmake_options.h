// Finds the CMake options that enable a project's benchmarks, or that work around a configuration error.
#pragma once

#include <string>
#include <vector>

#include "harness/languages/cpp/init/cmake_api.h"

namespace setup {

// Removes the entries that `arguments` set, such as -DX_BUILD_TESTS=OFF, because init never overrides the user.
std::vector<CMakeEntry> entries_not_set_by_user(std::vector<CMakeEntry> cache,
                                                const std::vector<std::string>& arguments);

// Returns lists of arguments to try, such as -DX_BUILD_BENCH=ON, the likeliest first: all benchmark options together,
// then each of them alone, then combined with a test or developer option, because benchmarks often depend on such an
// option.
std::vector<std::vector<std::string>> benchmark_options(const std::vector<CMakeEntry>& cache);

// Returns up to three arguments that may avoid this CMake error. They disable a feature whose package is missing, or
// use an installed package instead of a download.
std::vector<std::string> workaround_options(const std::string& error, const std::vector<CMakeEntry>& cache);

// Returns the argument that CMake 4 needs for a project written for a version before 3.5, taken from the error message.
// Returns "" for any other error.
std::string option_for_old_project(const std::string& error);

}  // namespace setup
