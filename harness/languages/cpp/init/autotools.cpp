// Detects autotools projects. They are built in the source tree, as their manuals describe, because many of them
// support nothing else.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <regex>

#include "harness/discovery/benchmark_programs.h"
#include "harness/discovery/ecosystem.h"
#include "harness/discovery/project_files.h"
#include "harness/discovery/trial_build.h"
#include "harness/languages/cpp/init/make_dry_run.h"
#include "harness/languages/cpp/init/make_targets.h"
#include "harness/process/starting/shell.h"

namespace setup::autotools_ecosystem {
namespace {

using namespace harness;
namespace fs = std::filesystem;

// Returns the benchmark switches that `configure --help` lists as off, such as " --enable-benchmark".
std::string benchmark_options() {
  static const std::regex switches(R"(\n\s+--(enable|with)-([\w-]+))");
  const std::string help = shell("./configure --help", "", {}, 120, Command::Keep::whole).output;
  std::string options;
  for (std::sregex_iterator at(help.begin(), help.end(), switches), end; at != end; ++at) {
    if (has_benchmark_name((*at)[2].str())) options += " --" + (*at)[1].str() + "-" + (*at)[2].str();
  }
  return options;
}

// Returns the commands for benchmark targets that a plain `make` doesn't build.
std::vector<std::string> extra_target_commands(const std::vector<std::string>& files) {
  std::vector<std::string> commands;
  for (const std::string& file : files) {
    if (fs::path(file).filename() != "Makefile.am") continue;
    const std::string folder = folder_of(file);
    std::string names;
    for (const std::string& target : benchmark_targets(folder)) {
      if (!fs::exists(fs::path(folder) / target) && dry_run_make(target, folder).is_build())
        names += " " + harness::quoted(target);
    }
    if (!names.empty()) commands.push_back(fmt::format("make -j\"$(nproc)\" -C {}{}", harness::quoted(folder), names));
  }
  return commands;
}

Preparation autotools() { return {.packages = {"g++", "make", "autoconf", "automake", "libtool", "pkgconf", "lld"}}; }

Recipe find(Search& search) {
  const std::vector<std::string> files = project_files();
  const auto has = [&](const char* name) { return std::binary_search(files.begin(), files.end(), name); };
  if (!has("configure.ac") && !has("configure.in")) return {};
  Recipe recipe;
  recipe.what = "a project with a configure script";
  recipe.preparation = autotools();
  if (!search.may_build) return {};
  if (!has("configure")) recipe.commands = {"test -x configure || autoreconf --force --install"};
  search.say("configuring this project");
  if (const std::string error = run_and_get_error(recipe.commands); !error.empty()) {
    recipe.obstacle = "autoreconf fails: " + error;
    return recipe;
  }
  const std::string options = benchmark_options();
  const std::string configure = "./configure" + options;
  // Reconfigure if there are benchmark options, because the user's own configuration may omit them.
  if (const std::string error = options.empty() && fs::exists("config.status") ? "" : run_and_get_error({configure});
      !error.empty()) {
    recipe.obstacle = configure + " fails: " + error;
    return recipe;
  }
  recipe.commands.push_back("test -f config.status || " + configure);
  recipe.commands.emplace_back("make -j\"$(nproc)\"");
  search.say("building this project, once, to ask what can be measured");
  if (const std::string error = run_and_get_error({recipe.commands.back()}); !error.empty()) {
    recipe.obstacle = "make fails: " + error;
    return recipe;
  }
  for (const std::string& command : extra_target_commands(files)) {
    if (const std::string error = run_and_get_error({command}); error.empty()) {
      recipe.commands.push_back(command);
    } else {
      recipe.left_out.push_back(fmt::format("{} fails: {}", command, error));
    }
  }
  add_programs_here(search, recipe);
  if (!recipe.has_suite() && !recipe.left_out.empty()) {
    recipe.obstacle = recipe.left_out.front();
    recipe.left_out.erase(recipe.left_out.begin());
  }
  return recipe;
}

Preparation needs(const UsedCommands& commands) {
  return commands.name({"autoreconf", "configure"}) ? autotools() : Preparation();
}

ECOSYSTEM({.rank = 14, .builds_native = true, .find = find, .needs = needs});

}  // namespace
}  // namespace setup::autotools_ecosystem
