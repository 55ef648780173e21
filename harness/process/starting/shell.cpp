#include "harness/process/starting/shell.h"

#include <algorithm>
#include <cctype>
#include <chrono>
#include <condition_variable>
#include <cstdlib>
#include <filesystem>
#include <iterator>
#include <mutex>
#include <string_view>
#include <thread>

#include "harness/process/errors/build_log.h"
#include "harness/process/machine/machine.h"
#include "harness/process/machine/machine_queue.h"
#include "harness/support/secrets.h"
#include "harness/text/build_display.h"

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

Command command_for(const std::string& line, const std::string& folder, const std::map<std::string, std::string>& added,
                    Command::Keep kept) {
  Command command;
  command.arguments = {"/bin/sh", "-c", line};
  command.removed.assign(std::begin(of_one_repository), std::end(of_one_repository));
  command.folder = folder;
  command.added = added;
  command.output = kept;
  command.without_terminal = true;
  return command;
}

// Returns whether the shell would only split the line into words and remove its single quotes.
bool has_only_literal_words(std::string_view line) {
  constexpr std::string_view punctuation = " %+,-./:=@^_";
  bool is_quoted = false;
  for (const char c : line) {
    if (c == '\'') {
      is_quoted = !is_quoted;
    } else if (!is_quoted && !std::isalnum(static_cast<unsigned char>(c)) && punctuation.find(c) == punctuation.npos) {
      return false;
    }
  }
  return !is_quoted;
}

ShellResult result_of(const Command& command, double limit_s) {
  Outcome outcome = run(command, {limit_s, "", 0});
  ShellResult result{outcome.exit, std::move(outcome.output), masked(outcome.errors)};
  if (!outcome.failure.empty()) {
    result.exit = 1;
    result.errors += outcome.failure;
  }
  // Half of a CRLF would make a file of a commit invalid.
  std::string& output = result.output;
  while (output.ends_with('\n')) {
    output.pop_back();
    if (output.ends_with('\r')) output.pop_back();
  }
  return result;
}

// CI=true would stop most questions, too, but it makes some builds stricter: warnings become errors, and lock files
// can't be updated.
void turn_questions_off(Command& command) {
  const auto set = [&](const char* name, const char* value) {
    if (std::getenv(name) == nullptr) command.added.try_emplace(name, value);
  };
  set("GIT_TERMINAL_PROMPT", "0");
  set("COREPACK_ENABLE_DOWNLOAD_PROMPT", "0");
  set("PIP_NO_INPUT", "1");
  // pnpm asks before it replaces what another version of pnpm installed, and no variable of its own stops
  // that. It doesn't ask in CI, which it also recognises by a variable that builds ignore.
  std::error_code none;
  const bool has_pnpm =
      command.arguments.back().find("pnpm") != std::string::npos ||
      std::filesystem::exists(std::filesystem::path(command.folder) / "node_modules/.modules.yaml", none);
  if (!has_pnpm || std::getenv("CI") != nullptr) return;
  set("CONTINUOUS_INTEGRATION", "true");
  for (const char* name : {"npm_config_frozen_lockfile", "pnpm_config_frozen_lockfile"})
    set(name, "false");  // as outside of CI
}

Command build_command_for(const std::string& line, const std::string& folder,
                          const std::map<std::string, std::string>& added, Command::Keep kept) {
  Command command = command_for(line, folder, added, kept);
  command.gives_way = true;
  command.cores = unclaimed(machine_users(), allowed_cores());
  turn_questions_off(command);
  return command;
}

}  // namespace

ShellResult shell(const std::string& line, const std::string& folder, const std::map<std::string, std::string>& added,
                  double limit_s, Command::Keep kept) {
  Command command = command_for(line, folder, added, kept);
  // A gate calls git dozens of times, and starting the shell takes a third of each call.
  if (line.starts_with("exec ") && has_only_literal_words(line) && !added.contains("PATH")) {
    const std::vector<std::string> words = split_arguments(line);
    // If the program is missing, callers expect the shell's exit code.
    if (words.size() > 1 && words[1].find('/') == std::string::npos && found_in_path(words[1]).starts_with('/'))
      command.arguments.assign(words.begin() + 1, words.end());
  }
  return result_of(command, limit_s);
}

ShellResult shell_for_build(const std::string& line, const std::string& folder,
                            const std::map<std::string, std::string>& added, double limit_s) {
  return result_of(build_command_for(line, folder, added, Command::Keep::end), limit_s);
}

ShellResult shell_for_build(const std::string& line, const std::string& folder,
                            const std::map<std::string, std::string>& added, double limit_s, const std::string& log,
                            const std::function<void(const std::string&)>& say, double every_s) {
  BuildLog printed(log);
  Command command = build_command_for(line, folder, added, Command::Keep::with_errors);
  command.on_output = [&](std::string_view output) { printed.add(output); };
  std::jthread reporter([&](const std::stop_token& stop) {
    std::mutex mutex;
    std::condition_variable_any ended;
    std::unique_lock lock(mutex);
    constexpr double display_every_s = 0.25;
    const auto& display = build_display();
    const std::chrono::duration<double> interval(display ? display_every_s : every_s);
    while (!ended.wait_for(lock, stop, interval, [&] { return stop.stop_requested(); })) {
      try {
        const std::string last = printed.last_line();
        if (display) {
          display(last.empty() ? "building" : last);
        } else if (!last.empty()) {
          say("  " + last);
        }
      } catch (const std::exception&) {
        return;  // the output is closed, which the caller's next message will show
      }
    }
  });
  ShellResult result = result_of(command, limit_s);
  reporter = {};
  printed.add(result.errors);
  result.output = printed.finish();
  return result;
}

}  // namespace harness
