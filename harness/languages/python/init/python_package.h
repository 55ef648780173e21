// Makes a Python project's package importable for its benchmarks in a clean checkout.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "harness/discovery/found_suite.h"

namespace setup {

// The build installs a package here if it's compiled, or if it looks up its own installed version.
inline constexpr const char* python_install_folder = "build-python";

// setuptools would reuse these objects of another commit if only a header or a flag has changed.
inline constexpr const char* setuptools_objects = "build/lib.linux-* build/temp.linux-*";

// One way to make the package importable.
struct PythonSetup {
  std::vector<std::string> commands;
  std::string path;  // the value of PYTHONPATH
  // If set, pytest ignores the project's default options, and doesn't treat warnings as errors.
  bool sets_no_options = false;
  std::string python = {};                     // the interpreter that the commands make, or "" if the user's is needed
  std::set<std::string> missing_modules = {};  // The commands install an extra for each of these, if there is one.

  // Returns the start of a suite's command, which sets PYTHONPATH.
  std::string env_prefix() const { return path.empty() ? "" : "env PYTHONPATH=" + path + " "; }
};

// Returns the setups for the user's environment, in the order in which to try them: importing from the sources, which
// works for most packages; the same without the project's pytest options, such as coverage; and installing into a
// separate folder, which compiled packages need.
std::vector<PythonSetup> candidate_python_setups(const std::vector<std::string>& files);

// Returns the setups that give each version an environment of its own with these `tools`, with and without the
// project's pytest options. There are none if the project declares no dependencies. A `suffix` for the folder's name
// keeps the environments of two suites apart.
std::vector<PythonSetup> own_environment_setups(const std::vector<std::string>& files,
                                                const std::vector<std::string>& tools, const std::string& suffix = "",
                                                const std::set<std::string>& missing_modules = {});

// Returns the setups that also install the extras or groups with the modules that the `tried` suites lacked with the
// setup `last`. Returns none if there is nothing to add.
std::vector<PythonSetup> setups_with_missing_extras(const std::vector<std::string>& files,
                                                    const std::vector<std::string>& tools, const PythonSetup& last,
                                                    const std::vector<FoundSuite>& tried);

// Returns a command that links extension modules into the sources. The command `lister` names them, relative to the
// `folder` in which it runs.
std::string link_extensions_command(const std::vector<std::string>& files, const std::string& folder,
                                    const std::string& lister);

// Returns a command that starts Python, pytest or another installed program from that environment instead of the
// user's. Any other command is returned as it is.
std::string in_own_environment(const std::string& command);
bool starts_own_environment(const std::string& command);

// Removes the environment that init tried, and returns a remark that explains why the user's is used instead.
std::string abandon_own_environment(const PythonSetup& python_setup, const std::string& problem);

// Returns whether installing the package writes a module into its sources, as setuptools-scm does.
bool has_generated_modules(const std::vector<std::string>& files);

// Runs the commands of a setup, and returns their error, or "". Throws if they would replace a folder of the user.
std::string install_python_setup(const PythonSetup& python_setup);

// Runs the commands of a setup, and tells the user. Returns the problem to report for suites that need this setup, or
// "" on success.
std::string run_python_setup(const PythonSetup& python_setup, const std::function<void(const std::string&)>& say);

// Returns whether a part of the package has to be compiled.
bool has_extensions(const std::vector<std::string>& files);

// Returns a warning if the package was installed without its extension modules: optional extensions fail to build
// silently.
std::vector<std::string> remarks_on_extensions(const std::vector<std::string>& files);

bool is_python(const std::string& file);

// Explains why python3 lacks a package, and how to get it. The package may be in an environment of the project that
// isn't active.
std::string explain_missing_package(const std::string& package);

// Returns whether the project's files describe a Python package.
bool is_python_project(const std::vector<std::string>& files);

// If the folder isn't a package itself, leaves out the packages below it. The tests of those packages can't import them
// from this folder, and would measure an installed copy.
std::vector<std::string> without_inner_packages(std::vector<std::string> files);

// Returns whether uv has to install the package, because the project uses it, or because this Python has no pip.
bool installs_with_uv();

}  // namespace setup
