#include "harness/versions/local_rebuild.h"

#include <fmt/format.h>

#include <filesystem>
#include <string>
#include <vector>

#include "harness/config/config.h"
#include "harness/config/toml_reader.h"
#include "harness/process/build_errors.h"
#include "harness/process/built_by.h"
#include "harness/process/shell.h"
#include "harness/support/error.h"
#include "harness/support/temporary.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

void run_suite_build(const BuiltBy& built_by, const std::vector<std::string>& commands, const std::string& project,
                     Listener& listener) {
  constexpr double limit_s = 3600;
  listener.say(fmt::format("building {}: {}", built_by.suite, built_by.command));
  const TemporaryFolder folder;
  const std::string log = folder.path + "/log";
  for (const std::string& command : commands) {
    const ShellResult result = shell_for_build("{ " + command + "\n} > " + harness::quoted(log) + " 2>&1", project, {},
                                               limit_s, log, [&](const std::string& line) { listener.say(line); });
    if (result.exit == 0) continue;
    const std::string output = whole_file(log).value_or("") + result.errors;
    throw Error(Exit::build, fmt::format("suite {}: {} failed:\n{}...\n{}", built_by.suite, built_by.command,
                                         first_error(output), last_lines(output, 4)));
  }
}

}  // namespace

void rebuild_suites_here(const std::string& command, Rebuild when, Listener& listener) {
  const std::string project = find_project("."), file = project + "/bench.toml";
  if (project.empty()) return;
  const Config config = read_config(project, WithoutSuites::accepted).value_or(Config());
  // Config only stores the commands that `built_by` expands to, so read the key from the file again.
  const toml::table document = parse_toml(whole_file(file).value_or(""), file);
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

}  // namespace harness
