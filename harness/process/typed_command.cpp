#include "harness/process/typed_command.h"

#include <algorithm>
#include <regex>
#include <set>
#include <string_view>

#include "harness/process/process.h"
#include "harness/process/shell.h"

namespace harness {
namespace {

// Splits as split_arguments() does, but keeps quotes and backslashes.
std::vector<std::string> words_as_typed(const std::string& line) {
  std::vector<std::string> words(1);
  char quote = 0;
  for (std::size_t i = 0; i < line.size(); ++i) {
    const char c = line[i];
    if (quote == 0 && (c == ' ' || c == '\t' || c == '\n')) {
      words.emplace_back();
      continue;
    }
    words.back() += c;
    if (c == '\\' && quote != '\'' && i + 1 < line.size()) {
      words.back() += line[++i];
    } else if (c == quote) {
      quote = 0;
    } else if (quote == 0 && (c == '\'' || c == '"')) {
      quote = c;
    }
  }
  std::erase(words, "");
  return words;
}

bool is_redirection(const std::string& word) {
  static const std::regex redirection(R"(<|<<<|[12&]?>>?(/dev/null)?|[12]?>&[12])");
  return word.size() < 16 && std::regex_match(word, redirection);
}

bool is_variable_assignment(const std::string& word) {
  const std::size_t end = word.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz_0123456789");
  return end != std::string::npos && end > 0 && word[end] == '=';
}

}  // namespace

std::vector<std::string> command_arguments(const std::string& line, bool takes_arguments) {
  static const std::set<std::string_view> separators = {"|", "||", "&&", ";", "&"},
                                          end_at_semicolon = {"-exec", "-execdir", "-ok", "-okdir", "--exec"};
  std::vector<std::string> arguments = split_arguments(line);
  const std::vector<std::string> words = words_as_typed(line);
  std::string script;
  std::set<std::string> used_separators;
  bool redirects = false, needs_bash = false, awaits_semicolon = false;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    const bool ends_exec = awaits_semicolon && (arguments[i] == ";" || word == "+");
    awaits_semicolon = end_at_semicolon.contains(word) || (awaits_semicolon && !ends_exec);
    const bool is_pattern = word[0] == '-' && word.find('|') != std::string::npos;
    script += (i == 0 ? "" : " ") + (ends_exec || is_pattern ? harness::quoted(arguments[i]) : word);
    if (!ends_exec && separators.contains(word)) used_separators.insert(word);
    redirects |= is_redirection(word);
    needs_bash |= word == "<<<" || word.starts_with("&>");
  }
  const bool sets_variable = !words.empty() && is_variable_assignment(words[0]);
  if (!redirects && used_separators.empty()) {
    if (sets_variable) arguments.insert(arguments.begin(), "env");
    return arguments;
  }
  // The program replaces the shell, so that it's the process that is measured and stopped.
  if (used_separators.empty()) script.insert(0, sets_variable ? "exec env " : "exec ");
  // A shell ignores a failure early in a pipeline, which would look like a speed-up. 141 only means a closed pipe.
  if (!takes_arguments && used_separators.contains("|") && found_in_path("bash").starts_with('/'))
    return {"bash", "-c", script + "\nfor s in ${PIPESTATUS[@]}; do ((s == 0 || s == 141)) || exit $s; done"};
  const std::string shell_name = needs_bash ? "bash" : "sh";
  if (!takes_arguments) return {shell_name, "-c", script};
  used_separators.erase("&&");
  if (used_separators.empty()) return {shell_name, "-c", script + " \"$@\"", shell_name};
  // This fails when it's started, not when it's read, so that a change can repair its base's bench.toml.
  return {"sh", "-c", "echo \"$0\" >&2; exit 2",
          "it's unclear which of these programs takes the options; put \"$@\" after it in: sh -c " +
              harness::quoted(line) + " sh"};
}

}  // namespace harness
