#include "harness/git/source_functions.h"

#include <algorithm>
#include <array>

namespace harness {
namespace {

bool is_identifier_character(char c) {
  return (c >= '0' && c <= '9') || ((c | 32) >= 'a' && (c | 32) <= 'z') || c == '_';
}

// Removes comments, string literals and preprocessor lines, but preserves line breaks. Only the first branch of an #if
// is kept, so that braces stay balanced.
std::string strip_non_code(std::string_view text) {
  std::string code;
  bool is_at_line_start = true;
  while (!text.empty()) {
    const auto end_of = [&](std::string_view terminator, std::size_t from = 0) {
      const std::size_t at = text.find(terminator, from);
      return at == std::string_view::npos ? text.size() : at + terminator.size();
    };
    const char c = text[0];
    const bool follows_identifier = !code.empty() && is_identifier_character(code.back());
    std::size_t skipped = 0;
    if (text.starts_with("//") || (c == '#' && is_at_line_start)) {
      const std::string_view word = text.substr(std::min(text.find_first_not_of("# \t"), text.size()));
      skipped = end_of("\n");
      while (skipped > 1 && skipped < text.size() && text[skipped - 2] == '\\') skipped = end_of("\n", skipped);
      if (c == '#' && word.starts_with("el")) skipped = end_of("endif", skipped);
    } else if (text.starts_with("/*")) {
      skipped = end_of("*/", 2);
    } else if (text.starts_with("R\"") && !follows_identifier) {
      const std::size_t open = std::min(text.find('('), text.size());
      skipped = end_of(")" + std::string(text.substr(2, std::max<std::size_t>(open, 2) - 2)) + "\"", open);
    } else if (c == '"' ||
               (c == '\'' && !follows_identifier && text.size() > 2 && (text[1] == '\\' || text[2] == '\''))) {
      // The condition excludes digit separators, as in 1'000, and Rust's lifetimes.
      for (skipped = 1; skipped < text.size() && text[skipped] != c && text[skipped] != '\n'; ++skipped)
        skipped += text[skipped] == '\\' ? 1 : 0;
      skipped = std::min(skipped + 1, text.size());
      code += ' ';
    } else {
      code += c;
      is_at_line_start = c == '\n' || (is_at_line_start && (c == ' ' || c == '\t'));
      text.remove_prefix(1);
      continue;
    }
    code.append(std::size_t(std::count(text.begin(), text.begin() + std::ptrdiff_t(skipped), '\n')), '\n');
    is_at_line_start = code.ends_with('\n');
    text.remove_prefix(skipped);
  }
  return code;
}

// Removes everything between brackets of this kind.
std::string without_bracketed(std::string_view text, char open, char close) {
  std::string out;
  int depth = 0;
  for (const char c : text) {
    depth += c == open ? 1 : 0;
    if (depth == 0) out += c;
    if (c == close && depth > 0) --depth;
  }
  return out;
}

std::set<std::string> identifiers(std::string_view text) {
  std::set<std::string> words;
  for (std::size_t i = 0; i < text.size();) {
    std::size_t end = i;
    while (end < text.size() && is_identifier_character(text[end])) ++end;
    if (end > i) words.emplace(text.substr(i, end - i));
    i = end + 1;
  }
  return words;
}

// Returns the name of the function that the text before a brace declares, or "" if it isn't a function.
std::string declared_function(std::string_view before_brace) {
  if (identifiers(before_brace).contains("operator")) return "operator";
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
    while (begin > 0 && (is_identifier_character(signature[begin - 1]) || signature[begin - 1] == '~')) --begin;
    const std::string name = signature.substr(begin, end - begin);
    if (!name.empty() && std::ranges::count(non_functions, name) == 0) return name;
  }
  return "";
}

// Whether the braces hold further declarations.
bool opens_declaration_scope(std::string_view before_brace) {
  const std::set<std::string> words = identifiers(before_brace);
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

}  // namespace

std::vector<SourceFunction> functions_in(std::string_view source) {
  const std::string code = strip_non_code(source);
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
      functions.push_back({name, first, line_of(end), identifiers(std::string_view(code).substr(i, end - i))});
    }
    i = end;
    declaration_start = end + 1;
  }
  return functions;
}

std::string last_name(std::string_view function) {
  function = function.substr(
      0, std::min({function.find("::{lambda"), function.find("::'lambda"), function.find("::{{closure}}")}));
  function = function.substr(0, function.find("[abi:"));
  if (identifiers(function).contains("operator")) return "operator";
  const std::string name = without_bracketed(without_bracketed(function, '<', '>'), '(', ')');
  return name.substr(name.find_last_of(": ") + 1);
}

}  // namespace harness
