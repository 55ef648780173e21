// A Python project whose benchmarks import its package: how a clean checkout makes that possible.
#pragma once

#include <string>
#include <vector>

namespace setup {

// The build installs a package here if it's compiled, or asks for its own version.
inline constexpr const char* python_install_folder = "build-python";

struct PythonWay {
  std::vector<std::string> commands;
  std::string path;  // of the packages, for PYTHONPATH
  // pytest gets none of the options that the project sets for its daily tests, and doesn't treat warnings as errors.
  bool sets_no_options = false;
};

// From the sources, as most packages can be; without the project's options for pytest, such as those for coverage; and
// installed into a folder of its own, which packages need that are compiled.
std::vector<PythonWay> python_ways(const std::vector<std::string>& files);

// Whether a compiler has to make a part of the package.
bool has_extensions(const std::vector<std::string>& files);

// Returns a warning if the package was installed without its extension modules: an optional one fails silently.
std::vector<std::string> remarks_on_extensions(const std::vector<std::string>& files);

bool is_python(const std::string& file);

// Explains why python3 lacks a package, and how to get it. The package may be in an environment of the project that
// isn't active.
std::string why_absent(const std::string& package);

// Whether the folder has a package, by the files of its project.
bool is_python_project(const std::vector<std::string>& files);

// If the folder isn't a package itself, leaves out the packages below it. Their tests can't import them from here, and
// would measure an installed copy.
std::vector<std::string> without_inner_packages(std::vector<std::string> files);

// Returns the arguments that make pip install the project's dependencies, with a space in front.
std::string pip_arguments(const std::vector<std::string>& files);

}  // namespace setup
