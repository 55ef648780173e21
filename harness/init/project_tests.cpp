#include "harness/init/project_tests.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <regex>

#include "harness/discovery/project_files.h"
#include "harness/discovery/trial_build.h"
#include "harness/languages/cpp/init/cmake_api.h"
#include "harness/languages/cpp/init/cmake_options.h"
#include "harness/languages/cpp/init/make_dry_run.h"
#include "harness/languages/cpp/init/make_targets.h"
#include "harness/languages/javascript/init/npm_package.h"
#include "harness/languages/python/init/python_dependencies.h"
#include "harness/languages/python/init/python_package.h"
#include "harness/process/starting/shell.h"
#include "harness/support/whole_file.h"
#include "harness/versions/python_installer.h"

namespace setup {
namespace {

using namespace harness;
using ProjectFileList = std::vector<std::string>;

// Tests get a separate folder with no build type, because a release build removes the assertions that they rely on.
constexpr const char* test_build_folder = "build-swarmperf-tests";

bool has_file(const ProjectFileList& files, const char* name) {
  return std::binary_search(files.begin(), files.end(), name);
}

// Returns whether any file matches both patterns.
bool any_file_matches(const ProjectFileList& files, const std::regex& path_pattern, const std::regex& content_pattern) {
  return std::any_of(files.begin(), files.end(), [&](const std::string& file) {
    return std::regex_search(file, path_pattern) && std::regex_search(whole_file(file).value_or(""), content_pattern);
  });
}

OwnTests tests_run_by(const std::string& program, const std::string& arguments) {
  return {{program + " " + arguments}, is_installed(program) ? "" : program + " is not installed"};
}

// Uses the test target of the project's own Makefile, which may run tests in any language.
OwnTests make_tests() {
  std::optional<std::string> makefile;
  for (const char* file : {"GNUmakefile", "makefile", "Makefile"}) {  // make reads the first that exists
    if (!makefile) makefile = whole_file(file);
  }
  if (!makefile || makefile->find("CMAKE generated file") != std::string::npos) return {};
  for (const char* target : {"check", "test"}) {
    if (!has_target(*makefile, target)) continue;
    OwnTests tests = tests_run_by("make", target);
    if (const std::string change = dry_run_make(target).outside_change; !change.empty())
      tests.problem = fmt::format("check first that you want `{}`, which `make {}` runs", change, target);
    return tests;
  }
  return {};
}

OwnTests ctest_tests(std::vector<std::string> cmake_arguments) {
  std::string configure = configure_command({".", test_build_folder, cmake_arguments}),
              error = run_and_get_error({configure});
  if (const std::string option = option_for_old_project(error); !option.empty()) {
    cmake_arguments.push_back(option);
    configure = configure_command({".", test_build_folder, cmake_arguments});
    error = run_and_get_error({configure});
  }
  OwnTests tests = {{configure, fmt::format("cmake --build {} --parallel \"$(nproc)\"", test_build_folder),
                     fmt::format("cd {} && ctest --output-on-failure", test_build_folder)}};
  if (!error.empty()) {
    tests.problem = "CMake can't configure this project: " + error;
  } else if (shell("ctest --show-only", test_build_folder).output.ends_with("Total Tests: 0")) {
    std::error_code ignored_error;
    std::filesystem::remove_all(test_build_folder, ignored_error);
    return {};  // the tests need an option, or belong to a bundled library
  }
  return tests;
}

OwnTests pytest_tests(const ProjectFileList& files, bool have_benchmarks) {
  // A project with a lock file keeps its packages out of the user's Python, so its tests run where its benchmarks do.
  std::string python = fmt::format("{}/bin/python", python_environment_folder);
  const auto has_module = [&](const std::string& name) {
    return shell(python + " -c 'import " + name + "'").exit == 0;
  };
  std::vector<PythonSetup> own_setups;
  if (python_lock_tool() != "pip" && has_module("pytest")) {
    std::vector<std::string> tools;
    for (const std::string plugin : {"benchmark", "codspeed"}) {
      if (has_module("pytest_" + plugin)) tools.push_back("pytest-" + plugin);
    }
    tools.emplace_back("pytest");
    own_setups = own_environment_setups(files, tools);
  }
  if (own_setups.empty()) python = "python3";
  const PythonSetup python_setup = own_setups.empty() ? candidate_python_setups(files).front() : own_setups.front();
  OwnTests tests = {python_setup.commands};
  tests.commands.push_back((python_setup.path == "." ? "" : python_setup.env_prefix()) + python + " -m pytest");
  if (!has_module("pytest")) {
    tests.problem = "pytest is not installed: python3 -m pip install pytest";
  } else if (own_setups.empty() && !python_setup.commands.empty()) {
    tests.problem = "the package has to be compiled first";
  } else if (have_benchmarks && has_module("pytest_benchmark")) {
    tests.commands.back() += " --benchmark-disable";  // each benchmark runs once, as a test
  }
  return tests;
}

bool has_npm_test() {
  const nlohmann::json package = package_in(".");
  if (!package.is_object()) return false;
  const nlohmann::json scripts = package.value("scripts", nlohmann::json::object());
  // `npm init` writes a test script that only fails.
  return scripts.contains("test") && scripts["test"].dump().find("no test specified") == std::string::npos;
}

}  // namespace

OwnTests find_project_tests(const std::vector<std::string>& cmake_arguments,
                            const std::function<void(const std::string&)>& say) {
  static const std::regex cmake_file(R"((^|/)CMakeLists\.txt$|\.cmake$)"), cmake_test("add_test|discover_tests");
  static const std::regex go_file(R"(_test\.go$)"), go_test(R"((^|\n)func (Test|Example|Fuzz))");
  static const std::regex rust_file(R"(\.rs$)"), rust_test(R"(#\[(\w+::)*test\b)");
  static const std::regex java_file(R"((^|/)src/test/.*\.java$)"), java_test("@Test");
  static const std::regex python_file(R"((^|/)(test_[^/]*|[^/]*_test)\.py$)"),
      python_test(R"((^|\n)\s*(async )?def test)");
  if (OwnTests tests = make_tests(); !tests.commands.empty()) return tests;
  const ProjectFileList files = project_files();
  std::vector<OwnTests> found;
  if (has_file(files, "CMakeLists.txt") && is_installed("cmake") && any_file_matches(files, cmake_file, cmake_test)) {
    say("asking CMake for the tests");
    found.push_back(ctest_tests(cmake_arguments));
  }
  if (has_file(files, "go.mod") && any_file_matches(files, go_file, go_test))
    found.push_back(tests_run_by("go", "test ./..."));
  if (has_file(files, "Cargo.toml") && any_file_matches(files, rust_file, rust_test))
    found.push_back(tests_run_by("cargo", "test"));
  if (has_file(files, "pom.xml") && any_file_matches(files, java_file, java_test))
    found.push_back(tests_run_by("mvn", "--quiet test"));
  if (!has_file(files, "pom.xml") && has_file(files, "gradlew") && any_file_matches(files, java_file, java_test))
    found.push_back(tests_run_by("sh", "gradlew --quiet test"));
  if (has_npm_test()) {
    const std::string manager = manager_for_scripts(".").program;
    found.push_back(tests_run_by(manager, manager == "bun" ? "run test" : "test"));  // `bun test` ignores the script.
  }
  std::erase_if(found, [](const OwnTests& tests) { return tests.commands.empty(); });
  // Projects in other languages have Python scripts too, so a Python test alone doesn't make a Python project.
  if ((found.empty() || is_python_project(files)) && any_file_matches(files, python_file, python_test))
    found.push_back(pytest_tests(files, any_file_matches(files, python_file, std::regex("benchmark"))));
  if (found.empty()) return {};
  OwnTests combined = found.front();
  for (std::size_t i = 1; i < found.size(); ++i) {
    combined.commands.insert(combined.commands.end(), found[i].commands.begin(), found[i].commands.end());
    combined.problem = "there are tests of several kinds; keep the commands that you need";
  }
  return combined;
}

}  // namespace setup
