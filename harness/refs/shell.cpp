#include "harness/refs/shell.h"

#include <cstdlib>

#include "harness/suite/machine.h"
#include "harness/suite/machine_queue.h"

namespace harness {
namespace {

// Those of `git rev-parse --local-env-vars` that name a place; what configures git stays.
constexpr const char* of_one_repository[] = {"GIT_DIR",
                                             "GIT_WORK_TREE",
                                             "GIT_INDEX_FILE",
                                             "GIT_OBJECT_DIRECTORY",
                                             "GIT_ALTERNATE_OBJECT_DIRECTORIES",
                                             "GIT_COMMON_DIR",
                                             "GIT_PREFIX",
                                             "GIT_IMPLICIT_WORK_TREE",
                                             "GIT_SHALLOW_FILE",
                                             "GIT_GRAFT_FILE"};

std::string without_repository(const std::string& line, const std::map<std::string, std::string>& added) {
  std::string unset;
  for (const char* name : of_one_repository) {
    if (std::getenv(name) && !added.contains(name)) unset += std::string(" ") + name;
  }
  return unset.empty() ? line : "unset" + unset + "\n" + line;
}

Command command_for(const std::string& line, const std::string& folder, const std::map<std::string, std::string>& added,
                    Command::Keep kept) {
  Command command;
  command.arguments = {"/bin/sh", "-c", without_repository(line, added)};
  command.folder = folder;
  command.added = added;
  command.output = kept;
  command.without_terminal = true;
  return command;
}

ShellResult result_of(const Command& command, double limit_s) {
  Outcome outcome = run(command, {limit_s, "", 0});
  ShellResult result{outcome.exit, std::move(outcome.output), std::move(outcome.errors)};
  if (!outcome.failure.empty()) {
    result.exit = 1;
    result.errors += outcome.failure;
  }
  while (!result.output.empty() && result.output.back() == '\n') result.output.pop_back();
  return result;
}

}  // namespace

ShellResult shell(const std::string& line, const std::string& folder, const std::map<std::string, std::string>& added,
                  double limit_s, Command::Keep kept) {
  return result_of(command_for(line, folder, added, kept), limit_s);
}

ShellResult shell_for_build(const std::string& line, const std::string& folder,
                            const std::map<std::string, std::string>& added, double limit_s) {
  Command command = command_for(line, folder, added, Command::Keep::end);
  command.gives_way = true;
  command.cores = unclaimed(machine_users(), allowed_cores());
  return result_of(command, limit_s);
}

}  // namespace harness
