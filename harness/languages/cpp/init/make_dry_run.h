// Asks make what it would do. A Makefile's targets can do anything, so init only runs the targets that turn out to be
// builds.
#pragma once

#include <string>

#include "harness/process/starting/shell.h"

namespace setup {

// Runs make with these arguments, without running any of its recipes. --dry-run and --question alone aren't enough:
// they still run each line that mentions $(MAKE), and the recipes of included files.
harness::ShellResult ask_make(const std::string& arguments, const std::string& folder = ".");

struct MakePlan {
  bool builds = false;
  std::string outside_change = {};  // as in ShellEffects
  std::string error = {};           // why the dry run was incomplete, or ""

  bool is_build() const { return builds && outside_change.empty(); }
};

// Returns what make would do for the target. Pass "" for the default target.
MakePlan dry_run_make(const std::string& target, const std::string& folder = ".");

// Explains why init doesn't run a target whose plan isn't a build.
std::string why_not_run(const std::string& target, const MakePlan& plan);

}  // namespace setup
