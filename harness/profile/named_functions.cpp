#include "harness/profile/named_functions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <regex>
#include <sstream>

#include "harness/git/file_kinds.h"

namespace harness {
namespace {

// Returns the name of the Python, Go or JavaScript function that begins on this line, or "".
std::string function_beginning_on(const std::string& line) {
  constexpr std::size_t max_length = 300;  // The library's regular expressions recurse over each character.
  static const std::regex forms[] = {
      std::regex(R"(^\s*(?:async\s+)?def\s+(\w+))"), std::regex(R"(^func\s+(?:\([^)]*\)\s*)?(\w+))"),
      std::regex(R"(\bfunction\b\s*\*?\s*(\w+)\s*[(<])"),
      std::regex(R"((\w+)\s*[=:]\s*(?:async\s*)?(?:function\b|\([^()]*\)\s*(?::[^=]+)?=>|\w+\s*=>))"),
      std::regex(R"(^\s*(?:(?:static|async|get|set|public|private|protected)\s+|[*#])*(\w+)\s*\([^()]*\)[^;={]*\{)")};
  static const std::set<std::string> keywords = {"catch", "for", "func", "function", "if", "switch", "while"};
  if (line.size() > max_length || (line.find('(') == std::string::npos && line.find("=>") == std::string::npos))
    return "";
  for (const std::regex& form : forms) {
    if (std::smatch found; std::regex_search(line, found, form) && !keywords.contains(found[1])) return found[1];
  }
  return "";
}

// A function's body is indented more than its first line, except for the end of a long list of parameters.
std::vector<SourceFunction> indented_functions(const std::vector<std::string>& lines) {
  std::vector<SourceFunction> functions;
  for (std::size_t first = 0; first < lines.size(); ++first) {
    const std::string name = function_beginning_on(lines[first]);
    if (name.empty()) continue;
    SourceFunction function{name, first + 1, first + 1, words_in(lines[first])};
    const std::size_t indentation = lines[first].find_first_not_of(" \t");
    for (std::size_t next = first + 1; next < lines.size(); ++next) {
      const std::size_t start = lines[next].find_first_not_of(" \t\r");
      if (start == std::string::npos || lines[next][start] == '#') continue;
      if (start <= indentation && lines[next][start] != ')') break;
      function.last = next + 1;
      function.words.merge(words_in(lines[next]));
    }
    functions.push_back(std::move(function));
  }
  return functions;
}

}  // namespace

NamedFunctions::NamedFunctions(const std::string& path, const std::vector<std::string>& lines) {
  const bool is_like_c = path.ends_with(".java") || (is_compiled_source(path) && !path.ends_with(".go"));
  functions_ = is_like_c ? functions_in(fmt::format("{}\n", fmt::join(lines, "\n"))) : indented_functions(lines);
}

const SourceFunction* NamedFunctions::function_at(int line) const {
  const auto found = std::find_if(functions_.rbegin(), functions_.rend(), [&](const SourceFunction& function) {
    return line >= int(function.first) && line <= int(function.last);
  });
  return found == functions_.rend() ? nullptr : &*found;
}

std::set<std::string> words_in(std::string_view text) {
  std::set<std::string> words;
  const auto is_in_word = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  for (auto at = text.begin(); (at = std::find_if(at, text.end(), is_in_word)) != text.end();) {
    const auto end = std::find_if_not(at, text.end(), is_in_word);
    if (std::isdigit(static_cast<unsigned char>(*at)) == 0) words.emplace(at, end);
    at = end;
  }
  return words;
}

std::string name_in_source(const std::string& function) {
  static const std::regex closure(R"((func|gowrap)?\d*)");
  std::istringstream parts(last_name(function.substr(0, function.find("[..."))));
  std::string name;
  for (std::string part; std::getline(parts, part, '.');) {
    if (part.size() > 20 || !std::regex_match(part, closure)) name = part.starts_with('#') ? part.substr(1) : part;
  }
  return name;
}

}  // namespace harness
