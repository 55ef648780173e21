#include "harness/process/starting/typed_command.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstring>
#include <regex>
#include <set>
#include <string_view>
#include <utility>

#include "harness/process/process.h"
#include "harness/process/starting/shell.h"
#include "harness/support/secrets.h"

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

// Replaces each character that quotes or a backslash protect with an underscore.
std::string unprotected_part(std::string word) {
  char quote = 0;
  for (std::size_t i = 0; i < word.size(); ++i) {
    const char c = word[i];
    if (c == '\\' && quote != '\'' && i + 1 < word.size()) {
      word[++i] = '_';
    } else if (c == quote || (quote == 0 && (c == '\'' || c == '"'))) {
      quote = quote == 0 ? c : '\0';
    } else if (quote == '\'' || (quote == '"' && c != '$' && c != '`')) {
      word[i] = '_';
    }
  }
  return word;
}

bool takes_words_until_semicolon(const std::string& option) {
  return option == "-exec" || option == "-execdir" || option == "-ok" || option == "-okdir" || option == "--exec";
}

// Options and URLs often have patterns that are meant for the program.
bool would_shell_change(const std::string& word) {
  const std::string bare = unprotected_part(word);
  for (std::size_t at = bare.find('$'); at < bare.size() - 1; at = bare.find('$', at + 1)) {
    if (std::isalpha(static_cast<unsigned char>(word[at + 1])) != 0 || std::strchr("({_", word[at + 1]) != nullptr)
      return true;
  }
  if (word[0] == '-' || word.find("://") != word.npos) return bare.ends_with(';') || bare.find('`') != bare.npos;
  return bare != ";" && (bare[0] == '~' || bare.find_first_of("`<>*?|&;") != bare.npos);
}

// A shell ignores a failure early in a pipeline, which would look like a speed-up. 141 only means a closed pipe, so
// pipefail won't do. The traps check every pipeline, also in a subshell. Its last program may fail if || or `if` tests
// the result.
std::string with_pipeline_checks(const std::string& script, bool has_several_commands) {
  const std::string check = "; do ((s == 0 || s == 141)) || exit $s; done";
  if (!has_several_commands) return script + "\nfor s in ${PIPESTATUS[@]}" + check;
  return "set -ET; check_pipeline() { local s; (($# < 3)) || for s in ${@:2:$#-$1}" + check +
         "; }\n"
         "check_early='check_pipeline 2 ${PIPESTATUS[@]}'\n"
         "trap \"$check_early; trap '$check_early' EXIT\" DEBUG; trap 'check_pipeline 1 ${PIPESTATUS[@]}' ERR\n" +
         script;
}

}  // namespace

std::string with_separate_semicolons(const std::string& line) {
  std::string separated;
  bool awaits_semicolon = false;
  for (std::string word : words_as_typed(line)) {
    const std::string bare = unprotected_part(word);
    const bool may_split = !awaits_semicolon && bare.find(";;") == bare.npos;
    awaits_semicolon =
        takes_words_until_semicolon(word) || (awaits_semicolon && word.find(';') == word.npos && word != "+");
    for (std::size_t at = bare.size(), end = at; at-- > 0;) {
      if (bare[at] != ';') continue;
      // Within a word, it may be part of a list or a script, unless a program follows. `\;;` ends -exec and the
      // command.
      const std::string next = word.substr(at + 1, std::exchange(end, at) - at - 1);
      const bool is_program =
          next.starts_with("./") || (next.find('/') == next.npos && found_in_path(next).starts_with('/'));
      if (may_split ? next.empty() || at == 0 || is_program : word == "\\;;") word.replace(at, 1, " ; ");
    }
    separated += (separated.empty() ? "" : " ") + word;
  }
  return separated;
}

std::string shell_syntax_warning(const std::string& line, bool takes_arguments) {
  const std::vector<std::string> words = words_as_typed(line), plain = split_arguments(line),
                                 started = command_arguments(line, takes_arguments);
  if (started != plain && started[0] != "env") {
    const bool is_unchecked = !takes_arguments && started[0] == "sh" && std::ranges::count(words, "|") > 0;
    return is_unchecked ? "a failure early in its pipeline goes unnoticed; install bash" : "";
  }
  const auto word = std::ranges::find_if(words, would_shell_change);
  if (word == words.end()) return "";
  const std::string shown = masked(line);
  return fmt::format(
      "{} is passed to the program as it is, because no shell runs this command. If that's intended, put it in single "
      "quotes; otherwise write: sh -c {}",
      masked(*word), takes_arguments ? harness::quoted(shown + " \"$@\"") + " sh" : harness::quoted(shown));
}

std::vector<std::string> command_arguments(const std::string& line, bool takes_arguments) {
  static const std::set<std::string_view> separators = {"|", "||", "&&", ";", "&"};
  std::vector<std::string> arguments = split_arguments(line);
  const std::vector<std::string> words = words_as_typed(line);
  std::string script;
  std::set<std::string> used_separators;
  bool has_pipe = false, has_joined_commands = false, redirects = false, needs_bash = false, awaits_semicolon = false;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string& word = words[i];
    const bool ends_exec = awaits_semicolon && (arguments[i] == ";" || word == "+");
    awaits_semicolon = takes_words_until_semicolon(word) || (awaits_semicolon && !ends_exec);
    const bool is_pattern = word[0] == '-' && word.find('|') != std::string::npos;
    script += (i == 0 ? "" : " ") + (ends_exec || is_pattern ? harness::quoted(arguments[i]) : word);
    if (!ends_exec && separators.contains(word)) used_separators.insert(word);
    const std::string bare = ends_exec || is_pattern ? "" : unprotected_part(word);
    has_pipe |= bare.find('|') != bare.npos && word != "||";
    has_joined_commands |= bare.find(';') != bare.npos || bare.find("&&") != bare.npos || word == "||" || word == "&";
    redirects |= is_redirection(word);
    needs_bash |= word == "<<<" || word.starts_with("&>");
  }
  const bool sets_variable = !words.empty() && is_variable_assignment(words[0]);
  if (!redirects && used_separators.empty()) {
    if (sets_variable) arguments.insert(arguments.begin(), "env");
    return arguments;
  }
  // The program replaces the shell, so that it's the process that is measured and stopped.
  if (used_separators.empty() && !has_joined_commands) script.insert(0, sets_variable ? "exec env " : "exec ");
  if (!takes_arguments && has_pipe && found_in_path("bash").starts_with('/'))
    return {"bash", "-c", with_pipeline_checks(script, has_joined_commands)};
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
