// Detects CMake projects. CMake itself reports their programs, and the libraries that those programs link.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>

#include "harness/discovery/build_folder.h"
#include "harness/discovery/ecosystem.h"
#include "harness/discovery/trial_build.h"
#include "harness/languages/cpp/init/cmake_benchmarks.h"
#include "harness/languages/cpp/init/cmake_suites.h"
#include "harness/languages/cpp/init/emscripten.h"
#include "harness/process/starting/shell.h"

namespace setup::cmake_ecosystem {
namespace {

using namespace harness;
namespace fs = std::filesystem;

const std::vector<std::string> cmake_build_packages = {"g++", "cmake", "ninja-build", "lld"};

// Adds the suites of the CMake project in `folder` to the recipe, and returns whether there are any.
bool add_cmake_suites(CMakeSuites found, const std::string& folder, Recipe& recipe) {
  make_names_unique(found.suites, recipe.suites, folder);
  if (recipe.obstacle.empty()) recipe.obstacle = found.error;
  recipe.commands.insert(recipe.commands.end(), found.commands.begin(), found.commands.end());
  recipe.suites.insert(recipe.suites.end(), found.suites.begin(), found.suites.end());
  auto& packages = recipe.preparation.packages;
  packages.insert(packages.end(), found.packages.begin(), found.packages.end());
  if (!found.unpackaged.empty()) {
    recipe.remarks.push_back(fmt::format("no Debian package is known for {}; add the installation to the CI job",
                                         fmt::join(found.unpackaged, ", ")));
  }
  return !found.suites.empty();
}

std::string links_benchmark_text(const std::vector<std::string>& names) {
  return fmt::format("{} {} Google Benchmark", fmt::join(names, ", "), names.size() == 1 ? "links" : "link");
}

// Queries CMake for the project in this folder, or else for those in subfolders, as in a monorepo.
Recipe recipe_from_cmake(Search& search) {
  Recipe recipe;
  recipe.preparation.packages = cmake_build_packages;
  // The project's own emcmake would fail in a folder that has the native compiler's settings.
  const std::string build = files_naming_emscripten().empty() ? free_build_folder() : own_build_folder;
  const std::vector<std::string> arguments = release_build_arguments(search.cmake_arguments);
  const bool has_root_project = fs::exists("CMakeLists.txt");
  std::vector<std::string> projects;
  const auto search_project = [&](const std::string& folder, const std::string& build_path) {
    if (add_cmake_suites(find_cmake_suites({folder, build_path, arguments}, search), folder, recipe))
      projects.push_back(folder);
  };
  if (has_root_project) search_project(".", build);
  if (projects.empty()) {
    for (const std::string& folder : cmake_projects_below("."))
      search_project(folder, fmt::format("{}/{}", build, folder));
  }
  if (projects.empty()) {
    recipe.what = has_root_project || !recipe.obstacle.empty() ? "a CMake project" : "";
    return recipe;
  }
  std::vector<std::string> names;
  names.reserve(recipe.suites.size());
  for (const FoundSuite& suite : recipe.suites) names.push_back(suite.name);
  const bool all_use_google_benchmark =
      std::all_of(recipe.suites.begin(), recipe.suites.end(),
                  [](const FoundSuite& suite) { return suite.kind == SuiteKind::benchmark; });
  recipe.what =
      fmt::format("a CMake project{} {}", projects[0] == "." ? "" : fmt::format(" in {}", fmt::join(projects, ", ")),
                  all_use_google_benchmark ? "whose " + links_benchmark_text(names)
                                           : fmt::format("with {}", fmt::join(names, ", ")));
  recipe.build_folder = build;
  if (!recipe.obstacle.empty()) recipe.left_out.push_back("another CMake project: " + recipe.obstacle);
  recipe.obstacle.clear();
  return recipe;
}

// Returns the build folder for a clean checkout: the build folder in the path of the user's program, or else an unused
// folder.
std::string build_folder_for(const fs::path& program) {
  if (!program.has_parent_path() || program.is_absolute() || *program.begin() == "..") return free_build_folder();
  for (fs::path folder = program.parent_path(); !folder.empty(); folder = folder.parent_path()) {
    if (fs::exists(folder / "CMakeCache.txt")) return folder;
  }
  const std::string first = *program.begin();
  return fs::exists(first) ? free_build_folder() : first;
}

// Guesses the recipe from the text of the CMake files, for use when CMake cannot be queried.
Recipe recipe_from_files(const Search& search) {
  Recipe recipe;
  recipe.preparation.packages = cmake_build_packages;
  const std::string build = build_folder_for(search.program);
  std::vector<std::string> targets;
  for (const std::string& path : cmake_benchmarks(".")) {
    targets.push_back(fs::path(path).filename().string());
    recipe.suites.push_back({targets.back(), harness::quoted(fmt::format("{}/{}", build, path))});
  }
  recipe.what = targets.empty() ? "a CMake project" : "a CMake project whose " + links_benchmark_text(targets);
  const std::string program = fs::path(search.program).filename();
  if (!program.empty() && std::count(targets.begin(), targets.end(), program) == 0) {
    // The program isn't a known benchmark, so its target may have any name, and all targets are built.
    targets = targets.empty() ? std::vector{program} : std::vector<std::string>();
  }
  CMakeRequest request = {".", build, release_build_arguments(search.cmake_arguments)};
  if (!program.empty()) request = without_needless_build_type(request, targets);
  recipe.commands = {configure_command(request), build_command(request, targets)};
  recipe.build_folder = build;
  return recipe;
}

Recipe find(Search& search) {
  std::string obstacle;
  if (search.may_build && is_installed("cmake")) {
    Recipe recipe = recipe_from_cmake(search);
    if (!recipe.suites.empty() || !fs::exists("CMakeLists.txt")) return recipe;
    obstacle = recipe.obstacle;
  }
  if (!fs::exists("CMakeLists.txt")) return {};
  Recipe recipe = recipe_from_files(search);
  if (search.may_build && recipe.suites.empty() && !is_installed("cmake"))
    obstacle = "cmake is not installed: apt-get install cmake";
  recipe.obstacle = obstacle;
  // CMake didn't confirm the suites that the files name, so those suites are uncertain.
  if (!obstacle.empty()) recipe.sure = false;
  return recipe;
}

Preparation needs(const UsedCommands& commands) {
  if (!commands.name({"cmake"})) return {};
  Preparation job = {.packages = cmake_build_packages};
  for (const std::string& line : commands.lines) append_new(job.packages, packages_for_configure_command(line));
  return job;
}

ECOSYSTEM({.rank = 10, .builds_native = true, .find = find, .needs = needs});

}  // namespace
}  // namespace setup::cmake_ecosystem
