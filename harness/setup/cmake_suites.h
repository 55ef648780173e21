// The benchmarks of a CMake project: which options switch them on, which targets they are, and what they say of
// themselves once they are built.
#pragma once

#include <string>
#include <vector>

#include "harness/setup/cmake_api.h"
#include "harness/setup/ecosystem.h"

namespace setup {

struct CMakeSuites {
  std::vector<std::string> commands;  // that build them
  std::vector<FoundSuite> suites;
  std::vector<std::string> packages;  // Debian's, which the configuration found things in
  std::vector<std::string> data;      // unused
  std::string error;                  // why CMake could not be asked, and what may help; or ""
};

// Looks below `source` with these arguments of CMake, and with more where only those give benchmarks: programs with a
// framework, else those that are called benchmarks. Builds what it finds in `build` and lets each suite list itself.
CMakeSuites find_cmake_suites(const CMakeRequest& first, Search& search);

// Folders of CMake projects that lie in `root` and that no other CMakeLists.txt above them can have added.
std::vector<std::string> cmake_projects_below(const std::string& root);

}  // namespace setup
