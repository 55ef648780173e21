#include "harness/versions/local_build.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>

#include "harness/config/config.h"
#include "harness/process/process.h"
#include "harness/process/starting/started_program.h"
#include "harness/process/starting/typed_command.h"
#include "harness/support/error.h"
#include "harness/support/secrets.h"
#include "harness/versions/in_place_build.h"
#include "harness/versions/target_suites.h"

namespace harness {

namespace fs = std::filesystem;

namespace {

// A suite that the build makes and that is not there is no crash. What is found by PATH is not looked for.
void refuse_unbuilt(const Config& config) {
  if (config.build.commands.empty()) return;
  for (const SuiteSpec& suite : config.suites) {
    const std::string executable = program_path(suite.command);
    if (executable.find('/') == std::string::npos || fs::exists(fs::path(suite.folder) / executable)) continue;
    throw Error(Exit::usage, fmt::format("suite {}: {} is not built yet; build it: {}", suite.name, executable,
                                         fmt::join(config.build.commands, " && ")));
  }
}

// Whether what is typed here is that suite's command.
bool is_command_of(const SuiteSpec& suite, const SuiteSpec& typed) {
  const auto plain = [](std::vector<std::string> command) {
    command[0] = fs::path(command[0]).lexically_normal().string();
    return command;
  };
  std::error_code none;
  return plain(typed.command) == plain(suite.command) && fs::equivalent(".", suite.folder, none);
}

}  // namespace

SuiteSpec suite_of(const std::string& command, const char* whose, const MeasurementOptions& measuring) {
  SuiteSpec suite;
  suite.kind = measuring.suite_kind;
  suite.name = is_whole_program(suite.kind) ? masked(command) : "suite";  // which is what the one benchmark is called
  suite.numbers = measuring.numbers;
  suite.prepare = measuring.prepare;
  suite.server = measuring.server;
  const std::string line = with_separate_semicolons(command);
  suite.command = command_arguments(line, !is_whole_program(suite.kind));
  suite.command_warning = shell_syntax_warning(line, !is_whole_program(suite.kind));
  if (suite.command.empty())
    throw Error(Exit::usage, fmt::format("the {} command is empty; give one, such as './my_bench'", whose),
                Setting::commands);
  return suite;
}

std::vector<SuiteSpec> suites_here(const std::string& command, const MeasurementOptions& measuring) {
  const std::string project = find_project(".");
  if (!command.empty()) {
    const SuiteSpec typed = suite_of(command, "suite", measuring);
    if (project.empty()) return {typed};
    Config config = *read_config(project, WithoutSuites::accepted);
    std::erase_if(config.suites, [&](const SuiteSpec& s) { return s.name != command && !is_command_of(s, typed); });
    refuse_unbuilt(config);
    for (SuiteSpec& suite : config.suites) {
      if (!typed.prepare.empty()) suite.prepare = typed.prepare;
    }
    return config.suites.empty() ? std::vector{typed} : config.suites;
  }
  if (project.empty()) {
    throw Error(Exit::usage,
                "nothing to measure: no bench.toml was found here or in a parent folder; write one: swarmperf init; or "
                "name a benchmark executable",
                Setting::suite);
  }
  if (!measuring.prepare.empty()) {
    throw Error(Exit::usage, "the suites of bench.toml have prepare = \"COMMAND\" there; or name the one to prepare",
                Setting::suite);
  }
  Config config = *read_config(project);
  config.suites = without_target_suites(std::move(config.suites));
  refuse_unbuilt(config);
  return config.suites;
}

Build build_here(const std::vector<SuiteSpec>& suites, const std::string& store) {
  std::vector<std::vector<std::string>> commands;
  for (const SuiteSpec& suite : suites) commands.push_back(suite.command);
  Build build = build_in_place("", suites[0].folder, commands, store);
  build.label = build.commit.empty() ? program_path(suites[0].command) : short_commit(build.commit, build.dirty);
  return build;
}

}  // namespace harness
