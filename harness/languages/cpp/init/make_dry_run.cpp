#include "harness/languages/cpp/init/make_dry_run.h"

#include <fmt/format.h>

#include "harness/discovery/shell_effects.h"
#include "harness/discovery/trial_build.h"

namespace setup {
namespace {

harness::ShellResult make_in_english(const std::string& arguments, const std::string& folder) {
  constexpr double make_timeout_s = 120;
  return harness::shell("make " + arguments, folder, {{"LC_ALL", "C"}}, make_timeout_s, harness::Command::Keep::whole);
}

std::string target_argument(const std::string& target) { return target.empty() ? "" : " " + harness::quoted(target); }

}  // namespace

harness::ShellResult ask_make(const std::string& arguments, const std::string& folder) {
  // $@ is only set in a recipe, so recipes run pwd instead of their commands. This also covers $(shell ...) calls
  // inside recipes.
  return make_in_english("'.SHELLFLAGS=-c$(if $@, pwd)' " + arguments, folder);
}

MakePlan dry_run_make(const std::string& target, const std::string& folder) {
  const harness::ShellResult top_level =
      ask_make("--dry-run --always-make --keep-going --trace" + target_argument(target), folder);
  const ShellEffects effects = effects_of(top_level.output, folder);
  MakePlan plan = {effects.builds, effects.outside_change, top_level.exit == 0 ? "" : error_in(top_level.errors)};
  if (!effects.calls_make || !plan.outside_change.empty()) return plan;
  // The lines that call make are harmless, so they may run, to show the plans of the other Makefiles.
  const harness::ShellResult recursive =
      make_in_english("--dry-run --keep-going --print-directory" + target_argument(target), folder);
  const ShellEffects recursive_effects = effects_of(recursive.output, folder);
  const bool is_built = recursive.output.find("]: Nothing to be done") != std::string::npos ||
                        recursive.output.find("' is up to date") != std::string::npos;
  return {plan.builds || recursive_effects.builds || is_built, recursive_effects.outside_change,
          recursive.exit == 0 ? "" : error_in(recursive.errors)};
}

std::string why_not_run(const std::string& target, const MakePlan& plan) {
  const std::string command = "make" + target_argument(target);
  if (!plan.outside_change.empty())
    return fmt::format("init didn't run `{}`, because `{}` in it may change something outside the project", command,
                       plan.outside_change);
  if (!plan.error.empty()) return command + " fails: " + plan.error;
  return fmt::format("init didn't run `{}`, because it calls no compiler", command);
}

}  // namespace setup
