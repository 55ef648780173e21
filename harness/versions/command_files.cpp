#include "harness/versions/command_files.h"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>
#include <string_view>
#include <utility>

#include "harness/support/limited_json.h"

namespace harness {
namespace {

std::vector<std::string> split_at_spaces(const std::string& text) {
  std::istringstream stream(text);
  return {std::istream_iterator<std::string>(stream), std::istream_iterator<std::string>()};
}

// Returns whether the word is a wrapper, an interpreter or an option that precedes the actual program or script.
bool is_command_prefix(const std::string& word) {
  static const std::set<std::string> wrappers = {
      "!",  ".",    "bash", "bun",  "dash", "deno",   "do",   "else", "env",     "exec", "if", "nice", "node",  "npx",
      "sh", "perl", "pypy", "ruby", "run",  "source", "then", "time", "timeout", "tsx",  "uv", "zsh",  "poetry"};
  const std::string name = word == "." ? word : std::filesystem::path(word).filename().string();
  const std::string without_version = name.substr(0, name.find_first_of("0123456789"));
  const bool is_duration = word.find_first_not_of("0123456789.smh") == std::string::npos && without_version.empty();
  return wrappers.contains(name) || without_version == "python" || without_version == "pypy" || is_duration ||
         word.starts_with('-') || word.find('=') != std::string::npos;
}

SimpleCommand parse_simple_command(const std::vector<std::string>& words, const std::string& folder) {
  SimpleCommand command{folder, ""};
  for (std::size_t i = 0; i < words.size(); ++i) {
    const bool has_value = i + 1 < words.size();
    if (words[i] == "-C" && has_value && (command.program.empty() || command.program == "make")) {
      command.folder = command.path_of(words[++i]);
    } else if (!command.program.empty()) {
      command.arguments.push_back(words[i]);
    } else if (words[i] == "-m" && has_value) {
      command.program = words[++i];
      std::ranges::replace(command.program, '.', '/');
      command.program += ".py";
    } else if (!is_command_prefix(words[i])) {
      command.program = words[i];
    }
  }
  return command;
}

}  // namespace

std::string SimpleCommand::path_of(const std::string& word) const {
  const std::string value = word.starts_with('-') ? word.substr(word.find('=') + 1) : word;       // -option=FILE
  return (std::filesystem::path(folder) / value.substr(0, value.find("::"))).lexically_normal();  // FILE::test
}

std::vector<SimpleCommand> simple_commands(const std::string& text, const std::string& folder) {
  std::string normalised;
  for (const char c : text) {
    if (c == '"' || c == '\'') continue;  // so that the commands inside `sh -c '...'` are found, too
    normalised += std::string_view(";&|()`").find(c) != std::string_view::npos ? '\n' : c == '<' || c == '>' ? ' ' : c;
  }
  std::vector<SimpleCommand> commands;
  std::string current_folder = folder;
  std::istringstream lines(normalised);
  for (std::string line; std::getline(lines, line);) {
    SimpleCommand command = parse_simple_command(split_at_spaces(line), current_folder);
    if (command.program == "cd" && !command.arguments.empty()) {
      current_folder = command.path_of(command.arguments[0]);
    } else if (!command.program.empty() && !command.program.starts_with('#')) {
      commands.push_back(std::move(command));
    }
  }
  return commands;
}

std::string make_rule(const std::string& makefile, const std::string& target) {
  std::string rule;
  bool is_inside = false;
  std::istringstream lines(makefile);
  for (std::string line; std::getline(lines, line);) {
    if (line.empty() || line.starts_with('#')) continue;
    if (!line.starts_with('\t') && !rule.ends_with("\\\n")) {
      const std::vector<std::string> targets = split_at_spaces(line.substr(0, line.find(':')));
      is_inside = line.find(':') != std::string::npos && std::ranges::count(targets, target) > 0;
    }
    if (is_inside) rule += line + "\n";
  }
  return rule;
}

std::string npm_script(const std::string& package, const std::string& name) {
  const auto parsed = json_or_discarded(package);
  if (!parsed.is_object() || !parsed.contains("scripts")) return "";
  const nlohmann::json& scripts = parsed["scripts"];
  std::string commands;
  for (const std::string& key : {"pre" + name, name, "post" + name}) {
    if (scripts.contains(key) && scripts[key].is_string()) commands += scripts[key].get<std::string>() + "\n";
  }
  return commands;
}

}  // namespace harness
