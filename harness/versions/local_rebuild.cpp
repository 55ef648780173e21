#include "harness/versions/local_rebuild.h"

#include <fmt/format.h>

#include <filesystem>
#include <string>
#include <vector>

#include "harness/builds/builder.h"
#include "harness/config/config.h"
#include "harness/config/toml_reader.h"
#include "harness/git/git.h"
#include "harness/process/errors/build_errors.h"
#include "harness/process/starting/built_by.h"
#include "harness/process/starting/shell.h"
#include "harness/support/error.h"
#include "harness/support/input_limits.h"
#include "harness/support/secrets.h"
#include "harness/versions/commit_version.h"
#include "harness/versions/needed_suites.h"
#include "harness/versions/target_suites.h"
#include "harness/versions/version_isolation.h"

namespace harness {
namespace {

void run_suite_build(const BuiltBy& built_by, const std::vector<std::string>& commands, const std::string& project,
                     Listener& listener) {
  constexpr double limit_s = 3600;
  listener.say(fmt::format("Building {}: {}", built_by.suite, masked(built_by.command)));
  for (const std::string& command : commands) {
    const ShellResult result =
        shell_for_build(command, project, {}, limit_s, "", [&](const std::string& line) { listener.say(line); });
    if (result.exit == 0) continue;
    throw Error(Exit::build, fmt::format("suite {}: {} failed:\n{}...\n{}", built_by.suite, built_by.command,
                                         first_error(result.output), last_lines(result.output, 4)));
  }
}

}  // namespace

void rebuild_suites_here(const std::string& command, Rebuild when, Listener& listener) {
  const std::string project = find_project("."), file = project + "/bench.toml";
  if (project.empty()) return;
  const Config config = read_config(project, WithoutSuites::accepted).value_or(Config());
  // Config only stores the commands that `built_by` expands to, so read the key from the file again.
  const toml::table document = parse_toml(limited_file(file).value_or(""), file);
  for (std::size_t i = 0; i < config.suites.size(); ++i) {
    const SuiteSpec& suite = config.suites[i];
    const auto entry = document["suite"][i];
    const BuiltBy built_by = {suite.name, entry["built_by"].value_or(std::string()),
                              entry["folder"].value_or(std::string("."))};
    if (built_by.command.empty() || (!command.empty() && command != suite.name)) continue;
    const SuiteCommands commands = expand_built_by(suite.kind, built_by);
    if (when == Rebuild::always || !std::filesystem::exists(std::filesystem::path(project) / commands.output))
      run_suite_build(built_by, commands.build, project, listener);
  }
}

std::optional<Version> build_work_tree(const std::string& command, const MeasurementOptions& measuring, Tools& tools) {
  const std::string project = find_project(".");
  if (project.empty()) return std::nullopt;
  Config config = read_config(project, WithoutSuites::accepted).value_or(Config());
  std::set<std::string> unneeded;
  for (const SuiteSpec& suite : config.suites) {
    if (is_for_targets(suite) || (!command.empty() && command != suite.name)) unneeded.insert(suite.name);
  }
  if (command.empty() && !config.build.commands.empty()) unneeded.merge(needless_suites(config, measuring, tools));
  const Config whole = config;
  config = without(std::move(config), unneeded);
  if (config.build.commands.empty() || config.suites.empty()) return std::nullopt;
  if (git("rev-parse --verify HEAD", project).exit != 0) {
    for (const std::string& line : config.build.commands)
      run_suite_build({config.suites[0].name, line, "."}, {line}, project, tools.listener);
    return std::nullopt;
  }
  const auto build = [&] {
    Repository repository = repository_here(tools.store.path());
    const Checkout checkout = repository.resolve("");
    config = without_unless_built(whole, unneeded, repository, checkout, Layout::shuffled);
    Version version = built_version(repository, checkout, config, Layout::shuffled,
                                    [&](const std::string& line) { tools.listener.say(line); });
    const BuiltCommit built{&version, &checkout};
    Selection selection;
    selection.filter = measuring.filter;
    ensure_isolation({&built, 1}, repository, selection, measuring, tools.launcher, tools.listener);
    for (SuiteSpec& suite : version.suites) {
      suite.layouts.clear();  // Only the program as it was built has debug information.
      if (!measuring.prepare.empty()) suite.prepare = measuring.prepare;
    }
    return version;
  };
  try {
    return build();
  } catch (const NeedsSeparateFolders&) {
    return build();
  }
}

}  // namespace harness
