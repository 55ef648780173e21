// Detects C and C++ projects that have a Makefile or a hand-written configure script, if no other build system yields a
// benchmark.

#include <algorithm>
#include <filesystem>
#include <optional>

#include "harness/init/benchmark_programs.h"
#include "harness/init/ecosystem.h"
#include "harness/init/project_files.h"
#include "harness/init/trial_build.h"
#include "harness/languages/cpp/c_files.h"
#include "harness/languages/cpp/init/make_dry_run.h"
#include "harness/languages/cpp/init/make_targets.h"
#include "harness/languages/python/init/python_package.h"
#include "harness/process/shell.h"

namespace setup::make_ecosystem {
namespace {

using harness::SuiteKind;
namespace fs = std::filesystem;

bool is_c(const std::string& file) { return harness::is_c_translation_unit(file); }

// autotools.cpp handles autoconf's scripts. A script may overwrite a committed Makefile, so it only runs if the
// Makefile mentions it, as in FFmpeg and zlib, which can't be built without it.
bool has_own_configure() {
  constexpr const char* condition =
      "test -f configure && test -x configure && "
      "{ grep -q configure Makefile || ! git ls-files --error-unmatch Makefile; }";
  return !fs::exists("configure.ac") && !fs::exists("configure.in") && harness::shell(condition).exit == 0;
}

// Adds the build of a suite that the user named: the default target, or else the one for its program.
void add_named_build(const std::string& program, bool may_run_default, Recipe& recipe) {
  const MakePlan plan = may_run_default ? dry_run_make("") : MakePlan();
  if (plan.is_build()) {
    recipe.commands = {"make"};
  } else if (!program.empty() && dry_run_make(program).is_build()) {
    recipe.commands = {"make " + harness::quoted(program)};
  } else {
    recipe.has_build = false;
    if (plan.builds) recipe.remarks.push_back(why_not_run("", plan) + "; name the build with --build COMMAND");
  }
}

// Returns the make arguments for the targets that init may run, or nothing. Adds the reasons for skipping to the
// recipe.
std::optional<std::string> targets_to_build(bool may_run_default, Recipe& recipe) {
  std::string targets;
  for (const std::string& target : benchmark_targets(".")) {
    const MakePlan plan = dry_run_make(target);
    if (plan.is_build()) {
      targets += " " + harness::quoted(target);
    } else if (!plan.outside_change.empty() || !plan.error.empty()) {
      recipe.suites.push_back(
          {fs::path(target).filename(), harness::quoted("./" + target), why_not_run(target, plan), SuiteKind::command});
    }
  }
  if (!targets.empty()) return targets;
  if (!may_run_default) return std::nullopt;
  const MakePlan plan = dry_run_make("");
  if (plan.is_build()) return "";
  if (!plan.error.empty() || plan.builds) {
    recipe.obstacle = why_not_run("", plan);
  } else {
    recipe.remarks.push_back(why_not_run("", plan));
  }
  return std::nullopt;
}

Recipe find(Search& search) {
  const std::vector<std::string> files = project_files();
  // The C files of a Python project are extensions, and its Makefile is for chores.
  const bool may_run_default = !is_python_project(files);
  const bool has_configure = may_run_default && has_own_configure();
  const bool is_here = has_configure || fs::exists("Makefile") || fs::exists("makefile") || fs::exists("GNUmakefile");
  if (!is_here || std::none_of(files.begin(), files.end(), is_c)) return {};
  Recipe recipe;
  recipe.what = has_configure ? "a project with a configure script" : "a project with a Makefile";
  recipe.preparation.packages = {"g++", "make"};
  if (has_configure) recipe.commands = {"./configure"};
  if (!search.may_build) {
    if (has_configure) {
      recipe.commands.emplace_back("make");
    } else {
      add_named_build(search.program, may_run_default, recipe);
    }
    return recipe;
  }
  if (!is_installed("make")) {
    recipe.obstacle = "make is not installed: apt-get install make";
    return recipe;
  }
  if (has_configure) {
    search.say("configuring this project");
    if (const std::string error = run_and_get_error({"./configure"}); !error.empty()) {
      recipe.obstacle = "./configure fails: " + error;
      return recipe;
    }
  }
  const std::optional<std::string> targets = targets_to_build(may_run_default, recipe);
  if (!targets) return recipe;
  const std::string make = recipe.commands.emplace_back("make -j\"$(nproc)\"" + *targets);
  search.say("running " + make + ", to ask what can be measured");
  if (const std::string error = run_and_get_error({make}); !error.empty()) {
    recipe.obstacle = make + " fails: " + error;
    return recipe;
  }
  add_programs_here(search, recipe);
  return recipe;
}

ECOSYSTEM({.rank = 90, .builds_native = true, .is_last_resort = true, .find = find});

}  // namespace
}  // namespace setup::make_ecosystem
