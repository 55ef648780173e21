#include "harness/languages/cpp/init/make_dry_run.h"

#include <fmt/format.h>

#include "harness/init/shell_effects.h"
#include "harness/init/trial_build.h"

namespace setup {
namespace {

harness::ShellResult make_in_english(const std::string& arguments, const std::string& folder) {
  constexpr double longest_answer_s = 120;
  return harness::shell("make " + arguments, folder, {{"LC_ALL", "C"}}, longest_answer_s,
                        harness::Command::Keep::whole);
}

std::string target_argument(const std::string& target) { return target.empty() ? "" : " " + harness::quoted(target); }

}  // namespace

harness::ShellResult ask_make(const std::string& arguments, const std::string& folder) {
  // $@ is only set in a recipe, so recipes run pwd instead of their commands. This also covers $(shell ...) calls
  // inside recipes.
  return make_in_english("'.SHELLFLAGS=-c$(if $@, pwd)' " + arguments, folder);
}

MakePlan dry_run_make(const std::string& target, const std::string& folder) {
  const harness::ShellResult own =
      ask_make("--dry-run --always-make --keep-going --trace" + target_argument(target), folder);
  const ShellEffects effects = effects_of(own.output, folder);
  MakePlan plan = {effects.builds, effects.outside_change, own.exit == 0 ? "" : error_in(own.errors)};
  if (!effects.calls_make || !plan.outside_change.empty()) return plan;
  // The lines that call make are harmless, so they may run, to show the plans of the other Makefiles.
  const harness::ShellResult all =
      make_in_english("--dry-run --keep-going --print-directory" + target_argument(target), folder);
  const ShellEffects below = effects_of(all.output, folder);
  const bool is_built = all.output.find("]: Nothing to be done") != std::string::npos ||
                        all.output.find("' is up to date") != std::string::npos;
  return {plan.builds || below.builds || is_built, below.outside_change, all.exit == 0 ? "" : error_in(all.errors)};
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
