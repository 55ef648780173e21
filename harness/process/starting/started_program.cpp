#include "harness/process/starting/started_program.h"

#include <string_view>
#include <utility>

namespace harness {
namespace {

namespace fs = std::filesystem;

// ./env doesn't count, because it's one of the project's own programs.
bool is_env(const std::string& word) {
  return word == "env" || (word.starts_with('/') && fs::path(word).filename() == "env");
}

// Returns "-Cpart" for "--chdir=part".
std::string with_short_option_name(const std::string& option) {
  constexpr std::pair<std::string_view, const char*> names[] = {
      {"--chdir", "-C"}, {"--split-string", "-S"}, {"--unset", "-u"}};
  for (const auto& [name, letter] : names) {
    if (option == name) return letter;
    if (option.starts_with(name) && option[name.size()] == '=') return letter + option.substr(name.size() + 1);
  }
  return option;
}

// Removes env, which is the first word, with its options and variables.
void strip_env_invocation(StartedCommand& started) {
  std::vector<std::string>& words = started.arguments;
  fs::path folder;
  std::size_t at = 1;
  while (at < words.size() && words[at].starts_with('-')) {
    const std::string option = with_short_option_name(words[at++]);
    if (option == "-" || option == "--") break;
    const std::size_t letter = option.starts_with("--") ? std::string::npos : option.find_first_of("CSu");
    if (letter == std::string::npos) continue;  // the option takes no value
    std::string value = option.substr(letter + 1);
    if (value.empty() && at < words.size()) value = words[at++];
    if (option[letter] == 'C') folder = value;
    if (option[letter] != 'S') continue;
    const std::vector<std::string> split = split_arguments(value);  // it may begin with more options
    words.insert(words.begin() + std::ptrdiff_t(at), split.begin(), split.end());
    started.is_split = true;
  }
  while (at < words.size() && words[at].find('=') != std::string::npos) ++at;
  words.erase(words.begin(), words.begin() + std::ptrdiff_t(at));
  if (!folder.empty()) started.entered /= folder;
}

}  // namespace

StartedCommand without_env_prefix(std::vector<std::string> command) {
  StartedCommand started = {.arguments = std::move(command)};
  while (!started.arguments.empty() && is_env(started.arguments[0])) strip_env_invocation(started);
  return started;
}

std::size_t program_index(const std::vector<std::string>& command) {
  const StartedCommand started = without_env_prefix(command);
  return started.arguments.empty() || started.is_split ? 0 : command.size() - started.arguments.size();
}

std::string program_path(const std::vector<std::string>& command) {
  const std::string& program = command[program_index(command)];
  const fs::path entered = without_env_prefix(command).entered;
  if (entered.empty() || program.find('/') == std::string::npos) return program;
  return (entered / program).lexically_normal();
}

StartedProgram started_program(const Command& command) {
  const StartedCommand started = without_env_prefix(command.arguments);
  return {started.arguments.empty() ? "" : started.arguments[0],
          fs::absolute(command.folder.empty() ? "." : command.folder) / started.entered};
}

}  // namespace harness
