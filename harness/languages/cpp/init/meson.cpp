// Detects Meson projects. Meson itself reports their programs, and the options that enable benchmarks.

#include <algorithm>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <regex>
#include <set>

#include "harness/discovery/benchmark_programs.h"
#include "harness/discovery/build_folder.h"
#include "harness/discovery/ecosystem.h"
#include "harness/discovery/trial_build.h"
#include "harness/process/starting/shell.h"

namespace setup::meson_ecosystem {
namespace {

using namespace harness;
using nlohmann::json;
namespace fs = std::filesystem;

json introspect(const std::string& arguments) {
  const ShellResult result = shell("meson introspect " + arguments, "", {}, 600, Command::Keep::whole);
  const json found = json::parse(result.output, nullptr, false);
  return found.is_array() ? found : json::array();
}

// Returns the arguments that enable the project's disabled benchmark options, such as " -Dbenchmark=enabled".
std::string benchmark_options() {
  std::string options;
  for (const json& option : introspect("--buildoptions meson.build")) {
    const std::string name = option.value("name", "");
    if (option.value("section", "") != "user" || name.find(':') != std::string::npos || !has_benchmark_name(name))
      continue;
    const json& value = option.at("value");
    if (value == false) options += " -D" + name + "=true";
    if (value == "disabled" || value == "auto") options += " -D" + name + "=enabled";
  }
  return options;
}

// If the project optimises by default, that's the build that its users get, and a release build would hide a change to
// it.
std::string build_type_option() {
  static const std::set<std::string> optimised = {"debugoptimized", "minsize", "release", "1", "2", "3", "s"};
  for (const json& option : introspect("--buildoptions meson.build")) {
    const std::string name = option.value("name", "");
    if ((name == "buildtype" || name == "optimization") && optimised.contains(option.value("value", ""))) return "";
  }
  return " --buildtype=release";
}

// Some projects suggest a workaround for a missing dependency: "You can disable X with -Denable-x=false". Returns such
// an option with a leading space, or "" if the error names no option that isn't already in `given`.
std::string option_named_in(const std::string& error, const std::string& given) {
  static const std::regex named(R"(-D[\w-]+=(false|disabled)\b)");
  for (std::sregex_iterator at(error.begin(), error.end(), named), end; at != end; ++at) {
    if (const std::string option = " " + at->str(); (given + " ").find(option + " ") == std::string::npos)
      return option;
  }
  return "";
}

struct SetupResult {
  std::string command, error;
};

SetupResult configure(const std::string& build, Search& search) {
  const std::string setup = "meson setup " + build + build_type_option();
  std::string options = benchmark_options();
  for (;;) {
    const std::string command = setup + options;
    const ShellResult result = run_build_command(command);
    if (result.exit == 0) return {command, ""};
    const std::string& output = result.output;
    const std::string workaround =
        option_named_in(output.substr(std::min(output.find("ERROR: "), output.size())), options);
    if (workaround.empty())
      return {"", "Meson cannot configure this project" + (options.empty() ? "" : " with" + options) + ": " +
                      error_in(output)};
    search.say("Meson wants something that is not installed; trying without it:" + workaround);
    options += workaround;
  }
}

// Makes a path inside this checkout relative, so that a variable works in the checkout of every version.
std::string relative_to_checkout(std::string value, const std::string& checkout_root) {
  if (value == checkout_root) return ".";
  if (value.starts_with(checkout_root + "/")) value.erase(0, checkout_root.size() + 1);
  return value;
}

// Returns the programs that are declared as benchmarks, with their environment variables, and the programs that are
// named like benchmarks.
std::vector<Program> programs_in(const std::string& build) {
  const std::string checkout_root = fs::canonical(".");
  std::map<std::string, std::vector<std::string>> declared;
  for (const json& benchmark : introspect(harness::quoted(build) + " --benchmarks")) {
    std::vector<std::string>& variables = declared[benchmark.at("cmd").at(0)];
    const json environment = benchmark.value("env", json::object());
    for (const auto& [name, value] : environment.items())
      variables.push_back(name + "=" + relative_to_checkout(value, checkout_root));
  }
  std::vector<Program> found;
  for (const json& target : introspect(harness::quoted(build) + " --targets")) {
    const bool is_own = !target.contains("subproject") || target["subproject"].is_null();
    if (!is_own || target.value("type", "") != "executable") continue;
    const std::string file = target.at("filename").at(0);
    const auto benchmark = declared.find(file);
    if (benchmark == declared.end() && !has_benchmark_name(file)) continue;
    found.push_back({fs::path(file).lexically_relative(checkout_root), true,
                     benchmark == declared.end() ? std::vector<std::string>{} : benchmark->second});
  }
  return found;
}

Recipe find(Search& search) {
  if (!fs::exists("meson.build")) return {};
  Recipe recipe;
  recipe.what = "a Meson project";
  recipe.preparation.packages = {"g++", "meson", "ninja-build", "pkgconf", "lld"};
  const std::string build = free_build_folder();
  recipe.commands = {"meson setup " + build + build_type_option(), "meson compile -C " + build};
  if (!search.may_build) return recipe;
  if (!is_installed("meson")) {
    recipe.obstacle = "meson is not installed: apt-get install meson";
    return recipe;
  }
  search.say("asking Meson about this project");
  std::error_code ignored_error;
  if (fs::exists(fs::path(build) / ".swarmperf", ignored_error)) fs::remove_all(build, ignored_error);
  const SetupResult configured = configure(build, search);
  recipe.obstacle = configured.error;
  if (!recipe.obstacle.empty()) return recipe;
  mark_build_folder(build);
  const std::vector<Program> programs = programs_in(build);
  if (programs.empty()) return recipe;
  const auto target_argument_of = [&](const Program& program) {
    return " " + harness::quoted(fs::path(program.path).lexically_relative(build));
  };
  std::string files, built_targets;
  std::vector<std::string> paths;
  for (const Program& program : programs) {
    files += target_argument_of(program);
    paths.push_back(program.path);
  }
  search.say("building" + files + ", once, to ask what can be measured");
  const std::string compile = "ninja -C " + build;
  const bool is_built = search.build_shared({configured.command, compile + files}, paths);
  const std::string error = is_built ? "" : run_and_get_error({compile + " -k 0" + files});
  std::vector<Program> built;
  for (const Program& program : programs) {
    if (fs::exists(program.path)) {
      built.push_back(program);
      built_targets += target_argument_of(program);
    } else {
      recipe.suites.push_back(
          {fs::path(program.path).filename(), harness::quoted(program.path), "it does not build: " + error});
    }
  }
  recipe.commands = {configured.command, compile + built_targets};
  recipe.build_folder = build;
  add_programs(built, search, recipe);
  return recipe;
}

ECOSYSTEM({.rank = 12, .builds_native = true, .find = find});

}  // namespace
}  // namespace setup::meson_ecosystem
