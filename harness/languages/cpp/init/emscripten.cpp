// Sets up the Emscripten build of a project: its Google Benchmark programs under Node, and its other modules, whose
// sizes are gated.
#include "harness/languages/cpp/init/emscripten.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <optional>
#include <ranges>
#include <regex>
#include <set>
#include <sstream>
#include <utility>

#include "harness/config/module_sizes.h"
#include "harness/discovery/benchmark_programs.h"
#include "harness/discovery/build_folder.h"
#include "harness/discovery/ecosystem.h"
#include "harness/discovery/project_copy.h"
#include "harness/discovery/project_files.h"
#include "harness/discovery/shell_effects.h"
#include "harness/discovery/trial_build.h"
#include "harness/languages/cpp/init/cmake_suites.h"
#include "harness/languages/cpp/init/emscripten_options.h"
#include "harness/languages/cpp/init/make_dry_run.h"
#include "harness/languages/javascript/init/npm_package.h"
#include "harness/languages/javascript/init/npm_scripts.h"
#include "harness/process/starting/shell.h"
#include "harness/source/words.h"
#include "harness/support/error.h"
#include "harness/support/lower_case.h"
#include "harness/support/whole_file.h"

namespace setup {
namespace emscripten_ecosystem {
namespace {

using namespace harness;
namespace fs = std::filesystem;

constexpr std::size_t max_tried_files = 3;  // of each kind, because each may be a long build

bool starts_emscripten(const std::string& command) {
  const auto is_started = [&](const char* program) { return contains_word(lower_case(command), program); };
  return command.contains("em++") || std::ranges::any_of(std::array{"emcc", "emcmake", "emmake"}, is_started);
}

// Returns the name of the first script of package.json that starts Emscripten, or "".
std::string package_script() {
  std::string found;
  if (!package_in(".").is_object()) return found;
  const nlohmann::json scripts = package_in(".").value("scripts", nlohmann::json::object());
  for (const auto& [name, line] : scripts.items()) {
    if (line.is_string() && starts_emscripten(line) && (found.empty() || name == "build")) found = name;
  }
  return found;
}

// Returns the first target of a Makefile whose recipe starts Emscripten, or "".
std::string make_target(const std::string& makefile) {
  static const std::regex rule(R"(([\w./-]+) *:($|[^=]))");
  std::istringstream lines(whole_file(makefile).value_or(""));
  std::string target;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with('\t')) {
      if (!target.empty() && starts_emscripten(line)) return target;
    } else if (line.contains(':') && !line.starts_with('#')) {
      std::smatch found;
      target = std::regex_search(line, found, rule, std::regex_constants::match_continuous) ? found.str(1) : "";
    }
  }
  return "";
}

// Returns the modules that are new, or differ from the committed ones.
std::vector<std::string> built_modules() {
  std::istringstream paths(shell("git ls-files -z --others --modified", "", {}, 60, Command::Keep::whole).output);
  std::vector<std::string> modules;
  for (std::string path; std::getline(paths, path, '\0');) {
    if (fs::exists(path) && is_own_module(".", path)) modules.push_back(path);
  }
  return modules;
}

// Adds a build command to the recipe, and the modules that it makes. The caller has entered a copy of the project.
Recipe with_command(Recipe recipe, const std::string& command, const Search& search) {
  search.say("running " + command + " in a copy of the project, to see which modules it makes");
  recipe.commands.push_back(command);
  recipe.obstacle = run_and_get_error({command});
  if (recipe.obstacle.empty()) recipe.modules = built_modules();
  return recipe;
}

Recipe not_run(const std::string& command, const std::string& outside_change) {
  return {.obstacle = fmt::format("init didn't run `{}`: `{}` in it may change something outside the project", command,
                                  outside_change)};
}

Recipe recipe_of_package(const std::string& script, Search search) {
  const std::string command = manager_for_scripts(".").run_command(script);
  if (std::ranges::contains(search.commands, command)) return {.modules = built_modules()};
  if (const std::string change = outside_change_in(".", {script}); !change.empty()) return not_run(command, change);
  const ProjectCopy copy;
  search.build_shared = Search().build_shared;  // That would install the packages in the user's folder.
  Recipe recipe;
  if (declares_dependencies(package_in("."))) {
    recipe.obstacle = install_packages(".", project_files() | std::ranges::to<std::set>(), search, recipe);
    if (!recipe.obstacle.empty()) return recipe;
    std::erase_if(recipe.commands,
                  [&](const auto& install) { return std::ranges::contains(search.commands, install); });
  }
  return with_command(recipe, command, search);
}

// A Makefile either has a rule that starts Emscripten, or is meant to be called through emmake.
std::optional<Recipe> recipe_of_make(const std::string& makefile, const Search& search) {
  const std::string target = make_target(makefile);
  const bool needs_emmake = target.empty() && contains_word(whole_file(makefile).value_or(""), "emmake");
  if (target.empty() && !needs_emmake) return std::nullopt;
  const std::string folder = makefile.contains('/') ? fs::path(makefile).parent_path().string() : ".";
  std::string command = needs_emmake ? "emmake make" : "make " + harness::quoted(target);
  if (folder != ".") command += " -C " + harness::quoted(folder);
  command += R"--( -j"$(nproc)")--";
  const ProjectCopy copy;
  const std::string change = dry_run_make(target, folder).outside_change;
  return change.empty() ? with_command({}, command, search) : not_run(command, change);
}

// Only a script's name says that it's a build, and no test or release.
bool is_build_script(const std::string& file) {
  static const std::regex builds(R"((build|compile|make|wasm|emscripten|emcc)[^/]*\.sh$)");
  static const std::regex does_more("deploy|install|publish|release|setup|test|upload");
  const std::string name = lower_case(fs::path(file).filename());
  return std::regex_search(name, builds) && !std::regex_search(name, does_more);
}

Recipe recipe_of_script(const std::string& file, const std::string& folder, const Search& search) {
  const bool is_executable = (fs::status(file).permissions() & fs::perms::owner_exec) != fs::perms::none;
  std::string command = (is_executable ? "" : "bash ") + harness::quoted("./" + fs::relative(file, folder).string());
  if (folder != ".") command = fmt::format("cd {} && {}", harness::quoted(folder), command);
  const std::string change = effects_of(whole_file(file).value_or(""), folder).outside_change;
  if (!change.empty()) return not_run(command, change);
  const ProjectCopy copy;
  return with_command({}, command, search);
}

// A script doesn't say whether it starts in the project's folder or in its own, so both are tried.
Recipe recipe_of_scripts(const std::vector<std::string>& scripts, const Search& search) {
  std::optional<Recipe> first_failure;
  for (const std::string& script : scripts | std::views::take(max_tried_files)) {
    std::vector<std::string> folders = {"."};
    if (script.contains('/')) folders.push_back(fs::path(script).parent_path());
    for (const std::string& folder : folders) {
      Recipe recipe = recipe_of_script(script, folder, search);
      if (recipe.has_suite()) return recipe;
      if (!first_failure) first_failure = std::move(recipe);
    }
  }
  return first_failure.value_or(Recipe());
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
  for (const CMakeExecutable& program : found.other_programs) {
    if (!has_benchmark_name(program.target) || !std::ranges::contains(targets, program.target)) continue;
    recipe.left_out.push_back(fmt::format(
        "the times of {} under Node, because it uses no benchmark library; to get them, add a suite with kind = "
        "\"command\" and command = \"node {}/{}\" to bench.toml",
        program.target, found.request.build, program.path));
  }
}

bool reads_emscripten_before_project() {
  const std::string text = lower_case(whole_file("CMakeLists.txt").value_or(""));
  return text.substr(0, text.find("\nproject")).contains("emscripten");
}

Recipe recipe_of_cmake(const std::string& source, Search search, std::vector<std::string> options) {
  options.append_range(search.cmake_arguments);
  search.build_shared = Search().build_shared;  // More targets follow, and they need the build in this folder.
  const ProjectCopy copy;                       // A project may send its modules to a folder among its sources.
  // Link options such as `--shell-file ../shell.html` expect the build folder directly below the project's.
  const std::string folder = fs::path(fmt::format("{}/{}-wasm", source, own_build_folder)).lexically_normal();
  const CMakeRequest request = {source, folder, release_build_arguments(options), true};
  CMakeSuites found = find_cmake_suites(request, search);
  if (found.suites.empty() && !found.error.empty()) {
    // The options that turn the benchmarks on may be to blame, and the other modules don't need them.
    std::error_code is_missing;
    fs::remove(folder + "/CMakeCache.txt", is_missing);
    found.request = request;
    found.other_programs = query_cmake(request).executables;
  }
  for (FoundSuite& suite : found.suites) suite.name += "-node";
  Recipe recipe = {.commands = found.commands, .suites = found.suites, .build_folder = folder};
  add_other_modules(found, search, recipe);
  if (!recipe.commands.empty()) recipe.modules = built_modules();
  if (!recipe.has_suite()) {
    recipe.obstacle = recipe.left_out.empty() ? found.error : std::exchange(recipe.left_out, {})[0];
  } else if (!found.error.empty()) {
    recipe.left_out.push_back("the benchmarks under Node: " + found.error);
  }
  return recipe;
}

// Bindings for JavaScript often are a CMake project of their own, which the top one doesn't include.
bool is_nested_project(const std::string& file) {
  static const std::regex declares_project(R"(^\s*project\s*\()", std::regex::icase | std::regex::multiline);
  return file.ends_with("/CMakeLists.txt") && std::regex_search(whole_file(file).value_or(""), declares_project);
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

// The user knows which of these builds is the real one, and needs its error.
Recipe with_all_obstacles(const std::vector<Recipe>& failed) {
  std::vector<std::string> obstacles;
  for (const Recipe& recipe : failed) {
    if (!recipe.obstacle.empty()) append_new(obstacles, {recipe.obstacle});
  }
  Recipe first = failed.front();
  first.obstacle = fmt::format("{}", fmt::join(obstacles, "; another build failed, too: "));
  return first;
}

Recipe try_build(const std::vector<std::string>& files, const Search& search) try {
  if (!is_installed("emcc")) return {.obstacle = "emcc isn't installed: apt-get install emscripten, or use emsdk"};
  std::vector<Recipe> tried;
  const auto works = [&](Recipe recipe) { return tried.emplace_back(std::move(recipe)).has_suite(); };
  if (const std::string script = package_script(); !script.empty() && works(recipe_of_package(script, search)))
    return tried.back();
  const auto works_with_make = [&](const std::string& makefile) {
    return recipe_of_make(makefile, search).transform(works).value_or(false);
  };
  if (works_with_make("Makefile")) return tried.back();
  if (fs::exists("CMakeLists.txt")) {
    // An option such as one for -Werror may only work with the project's own version of Emscripten.
    const std::vector<std::string> options = own_emscripten_options(files);
    if (works(recipe_of_cmake(".", search, options))) return tried.back();
    if (!options.empty() && works(recipe_of_cmake(".", search, {}))) return tried.back();
    // The toolchain only sets this variable in project(), and some projects read it before that.
    if (reads_emscripten_before_project() && works(recipe_of_cmake(".", search, {"-DEMSCRIPTEN=1"})))
      return tried.back();
  }
  for (const std::string& project : files | std::views::filter(is_nested_project) | std::views::take(max_tried_files)) {
    if (works(recipe_of_cmake(fs::path(project).parent_path(), search, {}))) return tried.back();
  }
  const auto scripts = files | std::views::filter(is_build_script) | std::ranges::to<std::vector>();
  if (!scripts.empty() && works(recipe_of_scripts(scripts, search))) return tried.back();
  const auto is_nested_makefile = [](const std::string& file) { return file.ends_with("/Makefile"); };
  for (const std::string& makefile :
       files | std::views::filter(is_nested_makefile) | std::views::take(max_tried_files)) {
    if (works_with_make(makefile)) return tried.back();
  }
  if (!tried.empty()) return with_all_obstacles(tried);
  return {.obstacle = files[0] + " names Emscripten, but init doesn't know how to start that build"};
} catch (const Error& error) {
  if (error.is_interrupt()) throw;
  return {.obstacle = error.what()};
}

Recipe find(Search& search) {
  if (!search.may_build || !search.has_native) return {};
  const std::vector<std::string> files = files_naming_emscripten();
  if (files.empty()) return {};
  Recipe recipe = try_build(files, search);
  recipe.what = "an Emscripten build";
  if (recipe.has_suite()) {
    const Preparation of_packages = std::exchange(recipe.preparation, emsdk_preparation());
    recipe.preparation.actions = of_packages.actions;
    append_new(recipe.preparation.commands, of_packages.commands);
    if (!recipe.modules.empty())
      recipe.remarks.push_back(fmt::format("the gate compares the size of {}", fmt::join(recipe.modules, ", ")));
    return recipe;
  }
  // A library may only support Emscripten, and link no module itself.
  if (recipe.obstacle.empty()) recipe.obstacle = "its build makes no module";
  // Many projects only mention Emscripten, so init goes on without this build.
  const std::string remark = fmt::format(
      "WebAssembly isn't measured, because {}; to gate a module's size, add its build to [build] commands in "
      "bench.toml",
      recipe.obstacle);
  return {.what = recipe.what, .suites = recipe.suites, .left_out = {remark}, .has_build = false};
}

Preparation needs(const UsedCommands& commands) {
  // A script or a Makefile may start Emscripten, so only a plain CMake build rules it out.
  const bool is_native_cmake = commands.name({"cmake"}) && !commands.name({"emcmake", "sh", "bash", "make", "run"});
  const bool may_use_it = !is_native_cmake && is_installed("emcc") && !files_naming_emscripten().empty();
  return may_use_it ? emsdk_preparation() : Preparation();
}

ECOSYSTEM({.rank = 1000, .find = find, .needs = needs});

}  // namespace
}  // namespace emscripten_ecosystem

std::vector<std::string> files_naming_emscripten() {
  static const std::regex of_build(
      R"((^|/)(CMakeLists\.txt|CMakePresets\.json|Makefile|package\.json|[^/]*\.(cmake|sh|ya?ml))$)");
  static const std::regex setting(R"([ ":]-s ?[A-Z][A-Z_0-9]{3,}=)");  // such as -sMODULARIZE=1
  static const std::regex vendored("(^|/)(deps|extern(al)?|third[_-]?party|3rdparty|vendor|node_modules)/");
  std::vector<std::string> files = project_files();
  std::erase_if(files, [](const std::string& file) {
    if (!std::regex_search(file, of_build) || std::regex_search(file, vendored)) return true;
    const std::string text = harness::whole_file(file).value_or("");
    const bool is_for_cmake = file.contains("CMake") || file.ends_with(".cmake");
    if (emscripten_ecosystem::starts_emscripten(text)) return false;
    return !is_for_cmake || !(harness::lower_case(text).contains("emscripten") || std::regex_search(text, setting));
  });
  return files;
}

}  // namespace setup
