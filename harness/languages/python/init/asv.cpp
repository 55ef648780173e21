// Detects Python projects with benchmarks for asv (airspeed velocity), by their asv.conf.json or asv.conf.jsonc.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <regex>

#include "harness/discovery/ecosystem.h"
#include "harness/discovery/project_files.h"
#include "harness/languages/python/init/asv_matrix.h"
#include "harness/languages/python/init/python_dependencies.h"
#include "harness/languages/python/init/python_package.h"
#include "harness/process/starting/shell.h"
#include "harness/support/whole_file.h"

namespace setup::asv_ecosystem {
namespace {

using namespace harness;
namespace fs = std::filesystem;

// Returns the benchmark folder named in the settings file, relative to the current folder. The file is JSON with
// comments.
std::string benchmark_folder(const std::string& settings) {
  static const std::regex pattern(R"re((^|\n)\s*"benchmark_dir"\s*:\s*"([^"]+)")re");
  const std::string text = whole_file(settings).value_or("");
  std::smatch found;
  const std::string folder = std::regex_search(text, found, pattern) ? found[2].str() : "benchmarks";
  std::string path = (fs::path(settings).parent_path() / folder).lexically_normal();
  if (path.ends_with('/')) path.pop_back();
  return path;
}

std::string python_with_asv() {
  for (const char* python : {"python3", "python"}) {
    if (shell(std::string(python) + " -c 'import asv'").exit == 0) return python;
  }
  return "";
}

Recipe find(Search& search) {
  const std::vector<std::string> files = project_files();
  const auto settings = std::find_if(files.begin(), files.end(), [](const std::string& file) {
    const fs::path name = fs::path(file).filename();
    return name == "asv.conf.json" || name == "asv.conf.jsonc";
  });
  if (settings == files.end() || !is_python_project(files) || !search.may_build) return {};
  Recipe recipe;
  recipe.what = "a Python project with asv";
  const std::string users_python = python_with_asv(), folder = benchmark_folder(*settings);
  std::vector<PythonSetup> setups = own_environment_setups(files, {"asv"}, "-asv");
  if (!users_python.empty()) std::ranges::copy(candidate_python_setups(files), std::back_inserter(setups));
  std::erase_if(setups, [](const PythonSetup& setup) { return setup.sets_no_options; });
  if (setups.empty()) recipe.obstacle = explain_missing_package("asv");
  std::string first_problem;
  bool uses_own_environment = false;
  for (std::size_t i = 0; i < setups.size(); ++i) {
    PythonSetup setup = setups[i];
    const bool is_own = !setup.python.empty();
    const std::string python = is_own ? setup.python : users_python, problem = run_python_setup(setup, search.say);
    const std::string variables = problem.empty() ? add_asv_matrix(python, folder, setup, search) : "";
    const std::string command =
        fmt::format("{}{}{} {}", variables, setup.env_prefix(), python, harness::quoted(folder));
    recipe.suites = {{"asv", command, problem, SuiteKind::asv}};
    recipe.commands = setup.commands;
    try_listing(recipe.suites, search.say);
    reserve_names(recipe.suites, search.taken);
    if (first_problem.empty()) first_problem = recipe.suites[0].problem;
    uses_own_environment = is_own && recipe.has_suite();
    if (recipe.has_suite()) break;
    if (!is_own) continue;
    const std::vector<PythonSetup> larger = setups_with_missing_extras(files, {"asv"}, setups[i], recipe.suites);
    if (larger.empty()) {
      recipe.remarks.push_back(abandon_own_environment(setup, first_problem));
    } else {
      setups.insert(setups.begin() + std::ptrdiff_t(i) + 1, larger[0]);
    }
  }
  if (!uses_own_environment) recipe.runner = python_runner();
  recipe.preparation = python_preparation(files, {"asv"}, uses_own_environment ? setups[0].python : "");
  if (recipe.has_suite()) {
    append_new(recipe.remarks, remarks_on_extensions(files));
  } else if (!recipe.suites.empty()) {
    recipe.suites[0].problem = first_problem;  // report the error of the simplest setup
  }
  return recipe;
}

ECOSYSTEM({.rank = 41, .find = find});

}  // namespace
}  // namespace setup::asv_ecosystem
