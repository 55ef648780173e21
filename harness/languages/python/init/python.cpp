// Detects Python projects whose tests use pytest-benchmark or pytest-codspeed.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <regex>
#include <set>
#include <utility>

#include "harness/discovery/ecosystem.h"
#include "harness/discovery/project_files.h"
#include "harness/languages/python/init/python_dependencies.h"
#include "harness/languages/python/init/python_package.h"
#include "harness/process/starting/shell.h"
#include "harness/support/whole_file.h"

namespace setup::python_ecosystem {
namespace {

using namespace harness;
namespace fs = std::filesystem;

// Both plugins have a fixture `benchmark`. CodSpeed's plugin also measures whole tests that only have the marker.
bool uses_benchmark_fixture(const std::string& text) {
  static const std::regex fixture(R"(def test\w*\s*\([^)]*\b(codspeed_)?benchmark\b)");
  return std::regex_search(text, fixture);
}

bool uses_benchmark_marker(const std::string& text) {
  static const std::regex marker(R"(\bmark\.(codspeed_)?benchmark\b)");
  return std::regex_search(text, marker);
}

// Returns whether a marked test lacks the fixture. pytest-benchmark would skip it.
bool has_marker_without_fixture(const std::string& text) {
  static const std::regex marked(
      R"(mark\.(codspeed_)?benchmark\b[^\n]*\n(\s*@[^\n]*\n)*\s*(async )?def test\w*\s*\(([^)]*)\))");
  for (std::sregex_iterator at(text.begin(), text.end(), marked), end; at != end; ++at) {
    if ((*at)[4].str().find("benchmark") == std::string::npos) return true;
  }
  return false;
}

bool has_benchmarks(const std::string& file) {
  const std::string name = fs::path(file).filename();
  const bool is_test = is_python(file) && (name.starts_with("test") || name.ends_with("_test.py") ||
                                           name.find("bench") != std::string::npos);
  if (!is_test) return false;
  const std::string text = whole_file(file).value_or("");
  return uses_benchmark_fixture(text) || uses_benchmark_marker(text);
}

bool is_collected_by_pytest(const std::string& file) {
  const std::string name = fs::path(file).filename();
  return is_python(file) && (name.starts_with("test_") || name.ends_with("_test.py"));
}

// Returns the paths to pass to pytest. If most tests in a folder are benchmarks, the folder is passed, so that new
// files are included; otherwise the individual files are passed. In a folder, pytest only collects files that are named
// like tests.
std::vector<std::string> pytest_paths(const std::vector<std::string>& files) {
  std::map<std::string, std::vector<std::string>> benchmark_files;
  std::map<std::string, std::size_t> tests;
  for (const std::string& file : files) {
    if (is_collected_by_pytest(file)) ++tests[folder_of(file)];
    if (has_benchmarks(file)) benchmark_files[folder_of(file)].push_back(file);
  }
  std::vector<std::string> paths;
  for (const auto& [folder, found] : benchmark_files) {
    const bool passes_folder = folder != "." && 2 * found.size() >= tests[folder] &&
                               std::all_of(found.begin(), found.end(), is_collected_by_pytest);
    if (passes_folder) {
      paths.push_back(folder);
    } else {
      paths.insert(paths.end(), found.begin(), found.end());
    }
  }
  // A folder includes its subfolders.
  std::erase_if(paths, [&](const std::string& path) {
    return std::any_of(paths.begin(), paths.end(),
                       [&](const std::string& other) { return path.starts_with(other + "/"); });
  });
  return paths;
}

struct Plugin {
  const char *name, *module;
  const char* options;  // the options that enable measuring
};
constexpr Plugin pytest_benchmark = {"pytest-benchmark", "pytest_benchmark", ""};
constexpr Plugin pytest_codspeed = {"pytest-codspeed", "pytest_codspeed", " --codspeed"};

// Returns the command that starts pytest with the plugin, or "" if no Python has it.
std::string pytest_with(const Plugin& plugin) {
  for (const char* python : {"python3", "python"}) {
    if (shell(fmt::format("{} -c 'import pytest, {}'", python, plugin.module)).exit == 0)
      return std::string(python) + " -m pytest";
  }
  // Run this outside the project, which may demand a newer pytest. That error is reported later, during the listing.
  const std::string plugin_check = fmt::format("pytest --version --version 2>&1 | grep -q {}", plugin.name);
  return shell(plugin_check, "/").exit == 0 ? "pytest" : "";
}

// Returns both plugins, starting with the one that can measure all of these files.
std::vector<Plugin> plugins_for(const std::vector<std::string>& files) {
  const bool needs_codspeed = std::any_of(files.begin(), files.end(), [](const std::string& file) {
    const std::string text = has_benchmarks(file) ? whole_file(file).value_or("") : "";
    return text.find("codspeed") != std::string::npos ||
           (uses_benchmark_marker(text) && (!uses_benchmark_fixture(text) || has_marker_without_fixture(text)));
  });
  return needs_codspeed ? std::vector{pytest_codspeed, pytest_benchmark}
                        : std::vector{pytest_benchmark, pytest_codspeed};
}

std::string path_arguments(const std::vector<std::string>& paths) {
  std::string text;
  for (const std::string& path : paths) text += " " + harness::quoted(path);
  return text;
}

// Returns the outermost enclosing folder of `file` that has a conftest.py and contains none of the `working` files, or
// else `file` itself. pytest loads a folder's conftest.py even if all of the folder's tests are ignored, and that
// conftest.py may be what fails.
std::string path_to_ignore(const std::string& file, const std::vector<std::string>& working) {
  std::string part = file;
  for (std::string folder = folder_of(file); folder != "."; folder = folder_of(folder)) {
    if (std::ranges::any_of(working, [&](const std::string& other) { return other.starts_with(folder + "/"); })) break;
    if (fs::exists(folder + "/conftest.py")) part = folder;
  }
  return part;
}

// Excludes the files that pytest can't measure, such as a file that imports a missing package. Returns the excluded
// files with their problems, or nothing if no file is left.
std::vector<FoundSuite> exclude_failing_files(const std::vector<std::string>& files, std::string& command,
                                              std::vector<std::string> paths, const Search& search) {
  search.say("trying each file alone, to leave out those that fail");
  std::vector<FoundSuite> problems;
  std::vector<std::string> working, failing;
  for (const std::string& file : files) {
    if (!has_benchmarks(file)) continue;
    std::vector<FoundSuite> one = {{"pytest/" + file, command + path_arguments({file}), "", SuiteKind::pytest}};
    try_listing(one, search.say);
    (one[0].problem.empty() ? working : failing).push_back(file);
    if (!one[0].problem.empty()) problems.push_back(one[0]);
  }
  if (working.empty()) return {};
  std::set<std::string> parts;
  for (const std::string& file : failing) parts.insert(path_to_ignore(file, working));
  std::string ignored;
  for (const std::string& part : parts) {
    const auto is_inside = [&](const std::string& path) { return (path + "/").starts_with(part + "/"); };
    if (std::erase_if(paths, is_inside) == 0) ignored += " " + harness::quoted("--ignore=" + part);
  }
  command += path_arguments(paths) + ignored;
  return problems;
}

// Lists the benchmarks, and deselects each test in which the listing times out. Returns the deselected tests, each with
// its error.
std::vector<FoundSuite> list_without_slow_tests(std::vector<FoundSuite>& suites, const Search& search) {
  constexpr std::size_t max_deselected = 2;  // each costs the whole time limit
  static const std::regex timeout("(it did not end within [^\n]*); it was running ([^\n]+)");
  std::vector<FoundSuite> deselected;
  FoundSuite& suite = suites[0];
  while (true) {
    try_listing(suites, search.say);
    std::smatch match;
    if (deselected.size() == max_deselected || !std::regex_search(suite.problem, match, timeout)) return deselected;
    deselected.push_back({"pytest/" + match.str(2), suite.command, match.str(1), SuiteKind::pytest});
    suite.command += " " + harness::quoted("--deselect=" + match.str(2));
    suite.problem.clear();
  }
}

// Tries each setup with all files, and returns the recipe of the first that works, or else that of the first one. If
// `may_exclude` is set, it leaves out the files that fail instead. `pytest` starts pytest with the plugin's options.
Recipe first_working_setup(const std::vector<PythonSetup>& setups, const std::string& pytest, bool may_exclude,
                           const std::vector<std::string>& files,
                           std::map<std::vector<std::string>, std::string>& install_problems, Search& search) {
  const std::vector<std::string> paths = pytest_paths(files);
  Recipe first_failed;
  for (const PythonSetup& setup : setups) {
    std::string command =
        setup.env_prefix() + pytest + (setup.sets_no_options ? " -o addopts= -o filterwarnings=" : "");
    const auto [installed, is_new] = install_problems.try_emplace(setup.commands);
    if (is_new) installed->second = run_python_setup(setup, search.say);
    std::vector<FoundSuite> left_out;
    if (!may_exclude) {
      command += path_arguments(paths);
    } else {
      if (installed->second.empty()) left_out = exclude_failing_files(files, command, paths, search);
      if (left_out.empty()) continue;
    }
    Recipe recipe = {.commands = setup.commands, .suites = {{"pytest", command, installed->second, SuiteKind::pytest}}};
    std::ranges::move(list_without_slow_tests(recipe.suites, search), std::back_inserter(left_out));
    recipe.suites.insert(recipe.suites.end(), left_out.begin(), left_out.end());
    if (recipe.has_suite()) return recipe;
    if (first_failed.suites.empty()) first_failed = recipe;
  }
  return first_failed;
}

// Returns the plugin that the project declares, or else the one that the user has, with the command that starts the
// user's pytest. That command is "" if the user lacks the plugin.
std::pair<Plugin, std::string> choose_plugin(const std::vector<std::string>& files) {
  const std::vector<Plugin> plugins = plugins_for(files);
  for (const Plugin& plugin : plugins) {
    std::string pytest = pytest_with(plugin);
    if (!pytest.empty() || is_declared_package(files, plugin.name)) return {plugin, pytest};
  }
  return {plugins[0], ""};
}

Recipe find(Search& search) {
  const std::vector<std::string> files = without_inner_packages(project_files());
  if (!search.may_build || pytest_paths(files).empty()) return {};
  const auto [plugin, users_pytest] = choose_plugin(files);
  const std::vector<std::string> tools = {plugin.name, "pytest"};
  std::vector<PythonSetup> own_setups = own_environment_setups(files, tools);
  const bool had_install_folder = fs::exists(python_install_folder);
  std::map<std::vector<std::string>, std::string> install_problems;  // by commands, so that each runs only once
  Recipe recipe;
  std::string own_problem;
  bool uses_own_environment = false;
  // The user's environment is preferred to leaving out files, because it may have packages that nothing declares.
  for (const bool may_exclude : {false, true}) {
    if (may_exclude && std::count_if(files.begin(), files.end(), has_benchmarks) < 2) break;
    for (const bool is_own : {true, false}) {
      if (recipe.has_suite() || (is_own ? own_setups.empty() : users_pytest.empty())) continue;
      const std::string pytest = (is_own ? own_setups[0].python + " -m pytest" : users_pytest) + plugin.options;
      const auto try_setups = [&](const std::vector<PythonSetup>& setups) {
        return first_working_setup(setups, pytest, may_exclude, files, install_problems, search);
      };
      Recipe tried = try_setups(is_own ? own_setups : candidate_python_setups(files));
      while (is_own) {
        const std::vector<PythonSetup> larger = setups_with_missing_extras(files, tools, own_setups[0], tried.suites);
        if (larger.empty() || install_problems.contains(larger[0].commands)) break;
        install_problems[larger[0].commands] = run_python_setup(larger[0], search.say);
        if (!install_problems[larger[0].commands].empty()) {
          run_python_setup(own_setups[0], search.say);  // The failed attempt may have emptied the environment.
          break;
        }
        own_setups = larger;
        tried = try_setups(own_setups);
      }
      if (is_own && own_problem.empty() && !tried.suites.empty()) own_problem = tried.suites[0].problem;
      if (tried.has_suite() || recipe.suites.empty()) recipe = tried;
      uses_own_environment = is_own && tried.has_suite();
    }
  }
  reserve_names(recipe.suites, search.taken);
  recipe.what = "a Python project with pytest";
  if (recipe.suites.empty()) recipe.obstacle = explain_missing_package(plugin.name);
  if (recipe.has_suite()) recipe.remarks = remarks_on_extensions(files);
  if (!uses_own_environment) recipe.runner = python_runner();
  if (!uses_own_environment && !own_setups.empty())
    recipe.remarks.push_back(abandon_own_environment(own_setups[0], own_problem));
  recipe.preparation = python_preparation(files, tools, uses_own_environment ? own_setups[0].python : "");
  // An installation that didn't help is removed again, unless the sources have links to its extension modules.
  const bool needs_install_folder = recipe.has_suite() && !uses_own_environment && !recipe.commands.empty();
  std::error_code ignored;
  if (!needs_install_folder && !had_install_folder && !has_extensions(files))
    fs::remove_all(python_install_folder, ignored);
  return recipe;
}

Preparation needs(const UsedCommands& commands) {
  if (!commands.name({R"(python[\d.]*)", "pytest"})) return {};
  const std::vector<std::string> files = without_inner_packages(project_files());
  std::vector<std::string> tools;
  if (commands.name({"pytest"})) tools = {choose_plugin(files).first.name, "pytest"};
  const auto is_asv_file = [](const std::string& file) { return file.ends_with("asv.conf.json"); };
  if (std::ranges::any_of(files, is_asv_file)) tools.emplace_back("asv");
  const bool has_own_environment = std::ranges::any_of(commands.lines, starts_own_environment);
  return python_preparation(files, tools, has_own_environment ? "python3" : "");
}

ECOSYSTEM({.rank = 40, .find = find, .needs = needs});

}  // namespace
}  // namespace setup::python_ecosystem
