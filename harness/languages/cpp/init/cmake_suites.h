// Finds the benchmarks of a CMake project: the options that enable them, their targets, and the names that they list
// once they are built.
#pragma once

#include <string>
#include <vector>

#include "harness/discovery/ecosystem.h"
#include "harness/languages/cpp/init/cmake_api.h"

namespace setup {

inline constexpr const char* release_build_argument = "-DCMAKE_BUILD_TYPE=Release";

struct CMakeSuites {
  std::vector<std::string> commands;  // the commands that build the suites
  std::vector<FoundSuite> suites;
  std::vector<std::string> packages;         // the Debian packages that the configuration uses
  std::vector<std::string> data;             // unused
  std::string error;                         // why CMake failed, with a hint; or ""
  std::vector<std::string> unpackaged = {};  // the libraries that no Debian package provides here
  CMakeRequest request = {};                 // with the options that the benchmarks need
  std::vector<CMakeExecutable> other_programs = {};
};

// Returns the arguments of a release build, followed by `more`.
std::vector<std::string> release_build_arguments(const std::vector<std::string>& more);

// Removes our build type if the project optimises these targets by default, or all programs if there are no targets.
// That's the build that its users get, and a release build would hide a change to it.
CMakeRequest without_needless_build_type(const CMakeRequest& release, const std::vector<std::string>& targets);

// Configures the project as `first` requests, and adds options if that's needed to get benchmarks. Prefers programs
// that use a framework to programs that are only named like benchmarks. Builds the programs, and lists each suite's
// benchmarks.
CMakeSuites find_cmake_suites(const CMakeRequest& first, Search& search);

// Returns the folders of the outermost CMake projects below `root` that mention benchmarks. A nested project may only
// be a subdirectory of the enclosing one.
std::vector<std::string> cmake_projects_below(const std::string& root);

// Configures a temporary folder as the command would, and returns the Debian packages that this uses.
std::vector<std::string> packages_for_configure_command(const std::string& command);

}  // namespace setup
