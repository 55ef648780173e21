// Python projects whose tests measure with pytest-benchmark or pytest-codspeed.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <regex>
#include <set>

#include "harness/refs/shell.h"
#include "harness/setup/ecosystem.h"
#include "harness/setup/ecosystems/python_package.h"
#include "harness/setup/project_files.h"
#include "harness/setup/trial_build.h"
#include "harness/whole_file.h"

namespace setup::python_ecosystem {
namespace {

using namespace harness;
namespace fs = std::filesystem;

// Both plugins have a fixture `benchmark`. A test that is only marked is measured as a whole, by CodSpeed's plugin.
bool takes_fixture(const std::string& text) {
  static const std::regex fixture(R"(def test\w*\s*\([^)]*\b(codspeed_)?benchmark\b)");
  return std::regex_search(text, fixture);
}

bool marks_tests(const std::string& text) {
  static const std::regex marker(R"(\bmark\.(codspeed_)?benchmark\b)");
  return std::regex_search(text, marker);
}

// Whether a marked test has no fixture: pytest-benchmark leaves it out.
bool marks_alone(const std::string& text) {
  static const std::regex marked(
      R"(mark\.(codspeed_)?benchmark\b[^\n]*\n(\s*@[^\n]*\n)*\s*(async )?def test\w*\s*\(([^)]*)\))");
  for (std::sregex_iterator at(text.begin(), text.end(), marked), end; at != end; ++at) {
    if ((*at)[4].str().find("benchmark") == std::string::npos) return true;
  }
  return false;
}

bool measures(const std::string& file) {
  const std::string name = fs::path(file).filename();
  const bool is_test = is_python(file) && (name.starts_with("test") || name.ends_with("_test.py") ||
                                           name.find("bench") != std::string::npos);
  if (!is_test) return false;
  const std::string text = whole_file(file).value_or("");
  return takes_fixture(text) || marks_tests(text);
}

bool is_collected(const std::string& file) {
  const std::string name = fs::path(file).filename();
  return is_python(file) && (name.starts_with("test_") || name.ends_with("_test.py"));
}

// What pytest is given: a folder where most tests measure, so that a new file counts too; else the files. pytest only
// looks at files by itself that are named as tests.
std::vector<std::string> places_of(const std::vector<std::string>& files) {
  std::map<std::string, std::vector<std::string>> measuring;
  std::map<std::string, std::size_t> tests;
  for (const std::string& file : files) {
    if (is_collected(file)) ++tests[folder_of(file)];
    if (measures(file)) measuring[folder_of(file)].push_back(file);
  }
  std::vector<std::string> places;
  for (const auto& [folder, found] : measuring) {
    const bool is_whole =
        folder != "." && 2 * found.size() >= tests[folder] && std::all_of(found.begin(), found.end(), is_collected);
    if (is_whole) {
      places.push_back(folder);
    } else {
      places.insert(places.end(), found.begin(), found.end());
    }
  }
  // A folder brings those below it.
  std::erase_if(places, [&](const std::string& place) {
    return std::any_of(places.begin(), places.end(),
                       [&](const std::string& other) { return place.starts_with(other + "/"); });
  });
  return places;
}

struct Plugin {
  const char *name, *module;
  const char* options;  // that make it measure
};
constexpr Plugin pytest_benchmark = {"pytest-benchmark", "pytest_benchmark", ""};
constexpr Plugin pytest_codspeed = {"pytest-codspeed", "pytest_codspeed", " --codspeed"};

// How the Python that has the plugin starts pytest; "" if none has it.
std::string pytest_with(const Plugin& plugin) {
  for (const char* python : {"python3", "python"}) {
    if (shell(fmt::format("{} -c 'import pytest, {}'", python, plugin.module)).exit == 0)
      return std::string(python) + " -m pytest";
  }
  // Elsewhere: here the project may ask for a newer pytest, which is another matter, and told when it lists.
  const std::string is_there = fmt::format("pytest --version --version 2>&1 | grep -q {}", plugin.name);
  return shell(is_there, "/").exit == 0 ? "pytest" : "";
}

// The plugin that measures all of these files, if it's there, and then the other one.
std::vector<Plugin> plugins_for(const std::vector<std::string>& files) {
  const bool has_marked = std::any_of(files.begin(), files.end(), [](const std::string& file) {
    const std::string text = measures(file) ? whole_file(file).value_or("") : "";
    return text.find("codspeed") != std::string::npos ||
           (marks_tests(text) && (!takes_fixture(text) || marks_alone(text)));
  });
  return has_marked ? std::vector{pytest_codspeed, pytest_benchmark} : std::vector{pytest_benchmark, pytest_codspeed};
}

std::string text_of(const std::vector<std::string>& places) {
  std::string text;
  for (const std::string& place : places) text += " " + harness::quoted(place);
  return text;
}

// Returns the outermost folder around a file that has a conftest.py, but none of the working files; else the file.
// pytest loads a folder's conftest.py even if it ignores all of its tests, and that may be what fails.
std::string part_to_ignore(const std::string& file, const std::vector<std::string>& working) {
  std::string part = file;
  for (std::string folder = folder_of(file); folder != "."; folder = folder_of(folder)) {
    if (std::ranges::any_of(working, [&](const std::string& other) { return other.starts_with(folder + "/"); })) break;
    if (fs::exists(folder + "/conftest.py")) part = folder;
  }
  return part;
}

// Leaves out the files that pytest can't measure, such as one that imports a package which isn't there. Returns them
// with their problems, or nothing if no file is left.
std::vector<FoundSuite> leave_out(const std::vector<std::string>& files, std::string& command,
                                  std::vector<std::string> places) {
  std::vector<FoundSuite> problems;
  std::vector<std::string> working, failing;
  for (const std::string& file : files) {
    if (!measures(file)) continue;
    std::vector<FoundSuite> one = {{"pytest/" + file, command + text_of({file}), "", SuiteKind::pytest}};
    list_each(one);
    (one[0].problem.empty() ? working : failing).push_back(file);
    if (!one[0].problem.empty()) problems.push_back(one[0]);
  }
  if (working.empty()) return {};
  std::set<std::string> parts;
  for (const std::string& file : failing) parts.insert(part_to_ignore(file, working));
  std::string ignored;
  for (const std::string& part : parts) {
    const auto is_inside = [&](const std::string& place) { return (place + "/").starts_with(part + "/"); };
    if (std::erase_if(places, is_inside) == 0) ignored += " " + harness::quoted("--ignore=" + part);
  }
  command += text_of(places) + ignored;
  return problems;
}

Recipe find(Search& search) {
  const std::vector<std::string> files = without_inner_packages(project_files());
  if (!search.may_build) return {};
  const std::vector<std::string> places = places_of(files);
  if (places.empty()) return {};
  Recipe recipe;
  recipe.what = "a Python project with pytest";
  std::string pytest;
  const std::vector<Plugin> plugins = plugins_for(files);
  const Plugin* used = nullptr;
  for (const Plugin& plugin : plugins) {
    if (pytest = pytest_with(plugin); pytest.empty()) continue;
    used = &plugin;
    break;
  }
  const char* const name = (used == nullptr ? plugins[0] : *used).name;
  // Of its own: the system's Python takes no packages by pip.
  recipe.preparation = {
      .commands = {"python3 -m venv /tmp/python",
                   fmt::format("/tmp/python/bin/pip install pytest {}{}", name, pip_arguments(files))},
      .programs = "/tmp/python/bin",
      .image = "python:3"};
  if (used == nullptr) {
    recipe.obstacle = why_absent(name);
    return recipe;
  }
  search.say("asking pytest for the benchmarks in " + fmt::format("{}", fmt::join(places, ", ")));
  const std::vector<PythonWay> ways = python_ways(files);
  // An installation that didn't help is removed again, unless the sources have links to its extension modules.
  const bool may_remove = !fs::exists(python_install_folder) && !has_extensions(files);
  const auto remove_installed = [&] {
    std::error_code ignored;
    if (may_remove) fs::remove_all(python_install_folder, ignored);
  };
  std::string first_problem;
  const bool has_several = std::count_if(files.begin(), files.end(), measures) > 1;
  for (const bool is_whole : {true, false}) {
    if (!is_whole && !has_several) break;
    for (const PythonWay& way : ways) {
      std::string command = fmt::format("env PYTHONPATH={} {}{}{}", way.path, pytest, used->options,
                                        way.sets_no_options ? " -o addopts= -o filterwarnings=" : "");
      const std::string error = error_of(way.commands);
      std::vector<FoundSuite> left_out;
      if (is_whole) {
        command += text_of(places);
      } else if (!error.empty() || (left_out = leave_out(files, command, places)).empty()) {
        continue;
      }
      std::vector<FoundSuite> suites = {{"pytest", command, "", SuiteKind::pytest}};
      if (!error.empty()) suites[0].problem = "the package cannot be installed: " + error;
      list_each(suites, search.taken);
      if (first_problem.empty()) first_problem = suites[0].problem;
      recipe.suites = suites;
      recipe.suites.insert(recipe.suites.end(), left_out.begin(), left_out.end());
      recipe.commands = way.commands;
      if (!suites[0].problem.empty()) continue;
      if (way.commands.empty()) remove_installed();
      recipe.remarks = remarks_on_extensions(files);
      return recipe;
    }
  }
  remove_installed();
  recipe.suites[0].problem = first_problem;  // of the plainest way
  return recipe;
}

ECOSYSTEM({.rank = 40, .find = find});

}  // namespace
}  // namespace setup::python_ecosystem
