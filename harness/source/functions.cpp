#include "harness/source/functions.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <regex>

#include "harness/source/comments.h"
#include "harness/source/file_kinds.h"
#include "harness/source/outline.h"
#include "harness/source/words.h"

namespace harness {
namespace {

// Returns the name of the function that the text before a brace declares, or "" if it isn't a function.
std::string declared_function(std::string_view before_brace) {
  if (words_in(before_brace).contains("operator")) return "operator";
  // The parentheses after these words aren't a parameter list.
  static constexpr std::array non_functions = {"__attribute__", "__declspec", "alignas",
                                               "decltype",      "explicit",   "requires"};
  const std::string signature = without_bracketed(before_brace, '<', '>');
  int depth = 0;
  for (std::size_t i = 0; i < std::min(signature.find('='), signature.size()); ++i) {
    depth -= signature[i] == ')' ? 1 : 0;
    if (signature[i] != '(' || depth++ > 0) continue;
    std::size_t end = i;
    while (end > 0 && (signature[end - 1] == ' ' || signature[end - 1] == '\n')) --end;
    std::size_t begin = end;
    while (begin > 0 && (is_word_character(signature[begin - 1]) || signature[begin - 1] == '~')) --begin;
    const std::string name = signature.substr(begin, end - begin);
    if (!name.empty() && std::ranges::count(non_functions, name) == 0) return name;
  }
  return "";
}

// Whether the braces hold further declarations.
bool opens_declaration_scope(std::string_view before_brace) {
  const std::set<std::string> words = words_in(before_brace);
  static constexpr std::array scope_keywords = {"namespace", "class", "struct", "union",
                                                "extern",    "impl",  "mod",    "trait"};
  return std::ranges::any_of(scope_keywords, [&](const char* keyword) { return words.contains(keyword); });
}

std::size_t closing_brace(const std::string& code, std::size_t open) {
  int depth = 0;
  for (std::size_t i = open; i < code.size(); ++i) {
    depth += code[i] == '{' ? 1 : code[i] == '}' ? -1 : 0;
    if (depth == 0) return i;
  }
  return code.size();
}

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

std::vector<SourceFunction> indented_functions(const std::vector<std::string>& lines) {
  std::vector<SourceFunction> functions;
  for (std::size_t first = 0; first < lines.size(); ++first) {
    const std::string name = function_beginning_on(lines[first]);
    if (name.empty()) continue;
    SourceFunction function{name, first + 1, end_of_block(lines, first), {}};
    for (std::size_t i = first; i < function.last; ++i) function.words.merge(words_in(lines[i]));
    functions.push_back(std::move(function));
  }
  return functions;
}

}  // namespace

std::vector<SourceFunction> functions_in(std::string_view source) {
  const std::string code = without_comments_and_strings(source);
  auto line_of = [&, line = std::size_t(1), counted = std::size_t(0)](std::size_t at) mutable {
    for (; counted < at; ++counted) line += code[counted] == '\n';
    return line;
  };
  std::vector<SourceFunction> functions;
  std::size_t declaration_start = 0;  // an offset into `code`
  for (std::size_t i = 0; i < code.size(); ++i) {
    if (code[i] == ';' || code[i] == '}') declaration_start = i + 1;
    if (code[i] != '{') continue;
    const std::string_view before_brace = std::string_view(code).substr(declaration_start, i - declaration_start);
    const std::string name = declared_function(before_brace);
    if (name.empty() && opens_declaration_scope(before_brace)) {
      declaration_start = i + 1;
      continue;
    }
    std::size_t end = closing_brace(code, i);
    while (!name.empty()) {  // Skip a constructor's member initialisers, as in a{1}, b{2} {
      const std::size_t next = code.find_first_not_of(" \t\r\n", end + 1);
      if (next == std::string::npos || (code[next] != ',' && code[next] != '{')) break;
      end = closing_brace(code, std::min(code.find('{', next), code.size()));
    }
    if (!name.empty() && end < code.size()) {
      const std::size_t first = line_of(code.find_first_not_of(" \t\r\n", declaration_start));
      functions.push_back({name, first, line_of(end), words_in(std::string_view(code).substr(i, end - i))});
    }
    i = end;
    declaration_start = end + 1;
  }
  return functions;
}

NamedFunctions::NamedFunctions(const std::string& path, const std::vector<std::string>& lines) {
  const bool has_braces = declares_like_c(path) || path.ends_with(".rs");
  functions_ = has_braces ? functions_in(fmt::format("{}\n", fmt::join(lines, "\n"))) : indented_functions(lines);
}

const SourceFunction* NamedFunctions::function_at(int line) const {
  const auto found = std::find_if(functions_.rbegin(), functions_.rend(), [&](const SourceFunction& function) {
    return line >= int(function.first) && line <= int(function.last);
  });
  return found == functions_.rend() ? nullptr : &*found;
}

}  // namespace harness
