// Sets up the Emscripten build of a project: its Google Benchmark programs under Node, and its other modules, whose
// sizes are gated.
#include "harness/languages/cpp/init/emscripten.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <regex>
#include <sstream>
#include <utility>

#include "harness/config/module_sizes.h"
#include "harness/discovery/build_folder.h"
#include "harness/discovery/ecosystem.h"
#include "harness/discovery/project_files.h"
#include "harness/discovery/trial_build.h"
#include "harness/languages/cpp/init/cmake_suites.h"
#include "harness/languages/cpp/init/emscripten_options.h"
#include "harness/languages/javascript/init/npm_package.h"
#include "harness/languages/javascript/init/npm_scripts.h"
#include "harness/process/starting/shell.h"
#include "harness/source/words.h"
#include "harness/support/lower_case.h"
#include "harness/support/whole_file.h"

namespace setup {
namespace emscripten_ecosystem {
namespace {

using namespace harness;
namespace fs = std::filesystem;

bool starts_emscripten(const std::string& command) {
  const auto is_started = [&](const char* program) { return contains_word(lower_case(command), program); };
  return command.contains("em++") || std::ranges::any_of(std::array{"emcc", "emcmake", "emmake"}, is_started);
}

// Returns the command that runs the first script of package.json that starts Emscripten, or "".
std::string package_script_command() {
  std::string found;
  if (!package_in(".").is_object()) return found;
  const nlohmann::json scripts = package_in(".").value("scripts", nlohmann::json::object());
  for (const auto& [name, line] : scripts.items()) {
    if (line.is_string() && starts_emscripten(line) && (found.empty() || name == "build"))
      found = manager_for_scripts(".").run_command(name);
  }
  return found;
}

// Returns the command that makes the first target of the Makefile whose recipe starts Emscripten, or "".
std::string make_command() {
  static const std::regex rule(R"(([\w./-]+) *:($|[^=]))");
  std::istringstream lines(whole_file("Makefile").value_or(""));
  std::string target;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with('\t')) {
      if (!target.empty() && starts_emscripten(line)) return "make " + harness::quoted(target);
    } else if (line.contains(':') && !line.starts_with('#')) {
      std::smatch found;
      target = std::regex_search(line, found, rule, std::regex_constants::match_continuous) ? found.str(1) : "";
    }
  }
  return "";
}

// Returns the modules below a folder that aren't among the project's own files.
std::vector<std::string> built_modules_in(const std::string& folder) {
  const std::string listed =
      shell("git ls-files -z --others -- " + harness::quoted(folder + "/*.wasm"), "", {}, 60, Command::Keep::whole)
          .output;
  std::istringstream paths(listed);
  std::vector<std::string> modules;
  for (std::string path; std::getline(paths, path, '\0');) {
    if (is_own_module(path)) modules.push_back(path);
  }
  return modules;
}

Recipe recipe_of_command(const std::string& command, const Search& search) {
  search.say("running " + command + ", to see which modules it makes");
  const fs::file_time_type start = fs::file_time_type::clock::now() - std::chrono::seconds(1);
  Recipe recipe = {.commands = {command}, .obstacle = run_and_get_error({command})};
  if (!recipe.obstacle.empty()) return recipe;
  // The user may have other builds. If none of the modules is new, this build was already up to date.
  recipe.modules = built_modules_in(".");
  const auto is_old = [&](const std::string& module) { return fs::last_write_time(module) < start; };
  if (!std::ranges::all_of(recipe.modules, is_old)) std::erase_if(recipe.modules, is_old);
  return recipe;
}

// Builds the programs that are neither benchmarks nor tests, because the project may ship them.
void add_other_modules(const CMakeSuites& found, const Search& search, Recipe& recipe) {
  std::vector<std::string> targets;
  for (const CMakeExecutable& program : found.other_programs) {
    if (!lower_case(program.folder + "/" + program.target).contains("test")) targets.push_back(program.target);
  }
  if (targets.empty()) return;
  search.say(fmt::format("building {} with Emscripten", fmt::join(targets, ", ")));
  const std::string command = build_command(found.request, targets);
  if (const std::string error = run_and_get_error({command}); !error.empty())
    return recipe.left_out.push_back(fmt::format("building {} failed: {}", fmt::join(targets, ", "), error));
  if (recipe.commands.empty()) recipe.commands = {configure_command(found.request)};
  recipe.commands.push_back(command);
}

Recipe recipe_of_cmake(Search search, std::vector<std::string> options) {
  options.append_range(search.cmake_arguments);
  search.build_shared = Search().build_shared;  // More targets follow, and they need the build in this folder.
  const std::string folder = fmt::format("{}/wasm", own_build_folder);
  CMakeSuites found = find_cmake_suites({".", folder, release_build_arguments(options), true}, search);
  for (FoundSuite& suite : found.suites) suite.name += "-node";
  Recipe recipe = {.commands = found.commands, .suites = found.suites, .build_folder = own_build_folder};
  add_other_modules(found, search, recipe);
  if (!recipe.commands.empty()) recipe.modules = built_modules_in(folder);
  if (!recipe.has_suite()) {
    recipe.obstacle = recipe.left_out.empty() ? found.error : std::exchange(recipe.left_out, {})[0];
  } else if (!found.error.empty()) {
    recipe.left_out.push_back("the benchmarks under Node: " + found.error);
  }
  return recipe;
}

// Debian's Emscripten is old, so the job gets the version that builds the project here.
Preparation emsdk_preparation() {
  const std::string printed = shell("emcc -dumpversion").output;  // conda-forge's is like "3.1.58-git".
  const std::string version = harness::quoted(printed.substr(0, printed.find('-')));
  return {.packages = {"cmake", "make", "ninja-build", "git", "python3", "xz-utils", "nodejs"},
          .commands = {fmt::format("git clone --depth 1 https://github.com/emscripten-core/emsdk.git /tmp/emsdk && "
                                   "/tmp/emsdk/emsdk install {0} && /tmp/emsdk/emsdk activate {0}",
                                   version)},
          .programs = "/tmp/emsdk/upstream/emscripten"};
}

Recipe try_build(const std::vector<std::string>& files, const Search& search) {
  if (!is_installed("emcc")) return {.obstacle = "emcc isn't installed: apt-get install emscripten, or use emsdk"};
  const std::string script = package_script_command();
  if (!script.empty()) {
    const bool is_built = std::ranges::contains(search.commands, script);
    return is_built ? Recipe{.modules = built_modules_in(".")} : recipe_of_command(script, search);
  }
  if (const std::string make = make_command(); !make.empty()) return recipe_of_command(make, search);
  if (fs::exists("CMakeLists.txt")) {
    // An option such as one for -Werror may only work with the project's own version of Emscripten.
    const std::vector<std::string> options = own_emscripten_options(files);
    Recipe recipe = recipe_of_cmake(search, options);
    return recipe.has_suite() || options.empty() ? recipe : recipe_of_cmake(search, {});
  }
  return {.obstacle = files[0] + " names Emscripten, but init doesn't know how to start that build"};
}

Recipe find(Search& search) {
  if (!search.may_build || !search.has_native) return {};
  const std::vector<std::string> files = files_naming_emscripten();
  if (files.empty()) return {};
  Recipe recipe = try_build(files, search);
  recipe.what = "an Emscripten build";
  if (recipe.has_suite()) {
    recipe.preparation = emsdk_preparation();
    if (!recipe.modules.empty())
      recipe.remarks.push_back(fmt::format("the gate compares the size of {}", fmt::join(recipe.modules, ", ")));
    return recipe;
  }
  // A library may only support Emscripten, and link no module itself.
  if (recipe.obstacle.empty()) recipe.obstacle = "its build makes no .wasm file";
  // Many projects only mention Emscripten, so init goes on without this build.
  const std::string remark = fmt::format(
      "WebAssembly isn't measured, because {}; to gate a module's size, add its build to [build] commands in "
      "bench.toml",
      recipe.obstacle);
  return {.what = recipe.what, .suites = recipe.suites, .left_out = {remark}, .has_build = false};
}

ECOSYSTEM({.rank = 1000, .find = find});

}  // namespace
}  // namespace emscripten_ecosystem

std::vector<std::string> files_naming_emscripten() {
  static const std::regex of_build(
      R"((^|/)(CMakeLists\.txt|CMakePresets\.json|Makefile|package\.json|[^/]*\.(cmake|sh|ya?ml))$)");
  static const std::regex vendored("(^|/)(deps|extern(al)?|third[_-]?party|3rdparty|vendor|node_modules)/");
  std::vector<std::string> files = project_files();
  std::erase_if(files, [](const std::string& file) {
    if (!std::regex_search(file, of_build) || std::regex_search(file, vendored)) return true;
    const std::string text = harness::whole_file(file).value_or("");
    const bool is_for_cmake = file.contains("CMake") || file.ends_with(".cmake");
    return !emscripten_ecosystem::starts_emscripten(text) &&
           !(is_for_cmake && harness::lower_case(text).contains("emscripten"));
  });
  return files;
}

}  // namespace setup
