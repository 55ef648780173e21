#include "harness/versions/git/source_functions.h"

#include <algorithm>
#include <array>

namespace harness {
namespace {

bool is_name(char c) { return (c >= '0' && c <= '9') || ((c | 32) >= 'a' && (c | 32) <= 'z') || c == '_'; }

// Removes comments, string literals and preprocessor lines, but preserves line breaks. Only the first branch of an #if
// is kept, so that braces stay balanced.
std::string code_of(std::string_view text) {
  std::string code;
  bool begins_line = true;
  while (!text.empty()) {
    const auto end_of = [&](std::string_view mark, std::size_t from = 0) {
      const std::size_t at = text.find(mark, from);
      return at == std::string_view::npos ? text.size() : at + mark.size();
    };
    const char c = text[0];
    const bool follows_name = !code.empty() && is_name(code.back());
    std::size_t skipped = 0;
    if (text.starts_with("//") || (c == '#' && begins_line)) {
      const std::string_view word = text.substr(std::min(text.find_first_not_of("# \t"), text.size()));
      skipped = end_of("\n");
      while (skipped > 1 && skipped < text.size() && text[skipped - 2] == '\\') skipped = end_of("\n", skipped);
      if (c == '#' && word.starts_with("el")) skipped = end_of("endif", skipped);
    } else if (text.starts_with("/*")) {
      skipped = end_of("*/", 2);
    } else if (text.starts_with("R\"") && !follows_name) {
      const std::size_t open = std::min(text.find('('), text.size());
      skipped = end_of(")" + std::string(text.substr(2, std::max<std::size_t>(open, 2) - 2)) + "\"", open);
    } else if (c == '"' || (c == '\'' && !follows_name && text.size() > 2 && (text[1] == '\\' || text[2] == '\''))) {
      // The condition excludes digit separators, as in 1'000, and Rust's lifetimes.
      for (skipped = 1; skipped < text.size() && text[skipped] != c && text[skipped] != '\n'; ++skipped)
        skipped += text[skipped] == '\\' ? 1 : 0;
      skipped = std::min(skipped + 1, text.size());
      code += ' ';
    } else {
      code += c;
      begins_line = c == '\n' || (begins_line && (c == ' ' || c == '\t'));
      text.remove_prefix(1);
      continue;
    }
    code.append(std::size_t(std::count(text.begin(), text.begin() + std::ptrdiff_t(skipped), '\n')), '\n');
    begins_line = code.ends_with('\n');
    text.remove_prefix(skipped);
  }
  return code;
}

// Removes everything between brackets of this kind.
std::string without(std::string_view text, char open, char close) {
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
    while (end < text.size() && is_name(text[end])) ++end;
    if (end > i) words.emplace(text.substr(i, end - i));
    i = end + 1;
  }
  return words;
}

// Returns the name of the function that the text before a brace declares, or "" if it isn't a function.
std::string declared_function(std::string_view before) {
  if (identifiers(before).contains("operator")) return "operator";
  // The parentheses after these words aren't a parameter list.
  static constexpr std::array non_functions = {"__attribute__", "__declspec", "alignas",
                                               "decltype",      "explicit",   "requires"};
  const std::string head = without(before, '<', '>');
  int depth = 0;
  for (std::size_t i = 0; i < std::min(head.find('='), head.size()); ++i) {
    depth -= head[i] == ')' ? 1 : 0;
    if (head[i] != '(' || depth++ > 0) continue;
    std::size_t end = i;
    while (end > 0 && (head[end - 1] == ' ' || head[end - 1] == '\n')) --end;
    std::size_t begin = end;
    while (begin > 0 && (is_name(head[begin - 1]) || head[begin - 1] == '~')) --begin;
    const std::string name = head.substr(begin, end - begin);
    if (!name.empty() && std::ranges::count(non_functions, name) == 0) return name;
  }
  return "";
}

// Whether the braces hold further declarations.
bool is_scope(std::string_view before) {
  const std::set<std::string> words = identifiers(before);
  static constexpr std::array openers = {"namespace", "class", "struct", "union", "extern", "impl", "mod", "trait"};
  return std::ranges::any_of(openers, [&](const char* opener) { return words.contains(opener); });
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
  const std::string code = code_of(source);
  auto line_of = [&, line = std::size_t(1), counted = std::size_t(0)](std::size_t at) mutable {
    for (; counted < at; ++counted) line += code[counted] == '\n';
    return line;
  };
  std::vector<SourceFunction> found;
  std::size_t head = 0;  // start of the current declaration
  for (std::size_t i = 0; i < code.size(); ++i) {
    if (code[i] == ';' || code[i] == '}') head = i + 1;
    if (code[i] != '{') continue;
    const std::string_view before = std::string_view(code).substr(head, i - head);
    const std::string name = declared_function(before);
    if (name.empty() && is_scope(before)) {
      head = i + 1;
      continue;
    }
    std::size_t end = closing_brace(code, i);
    while (!name.empty()) {  // Skip a constructor's member initialisers, as in a{1}, b{2} {
      const std::size_t next = code.find_first_not_of(" \t\r\n", end + 1);
      if (next == std::string::npos || (code[next] != ',' && code[next] != '{')) break;
      end = closing_brace(code, std::min(code.find('{', next), code.size()));
    }
    if (!name.empty() && end < code.size()) {
      const std::size_t first = line_of(code.find_first_not_of(" \t\r\n", head));
      found.push_back({name, first, line_of(end), identifiers(std::string_view(code).substr(i, end - i))});
    }
    i = end;
    head = end + 1;
  }
  return found;
}

std::string last_name(std::string_view function) {
  function = function.substr(
      0, std::min({function.find("::{lambda"), function.find("::'lambda"), function.find("::{{closure}}")}));
  function = function.substr(0, function.find("[abi:"));
  if (identifiers(function).contains("operator")) return "operator";
  const std::string name = without(without(function, '<', '>'), '(', ')');
  return name.substr(name.find_last_of(": ") + 1);
}

}  // namespace harness
