#include "harness/source/comments.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <regex>
#include <set>
#include <sstream>
#include <utility>

#include "harness/source/file_kinds.h"
#include "harness/source/words.h"

namespace harness {
namespace {

bool has_any_part(std::string_view text, std::initializer_list<std::string_view> parts) {
  return std::ranges::any_of(parts, [&](std::string_view part) { return text.find(part) != std::string_view::npos; });
}

// Whether each template literal that begins in this line surely ends there. A slash may begin a comment or a regular
// expression, so the backticks after it can't be told apart.
bool has_only_whole_templates(std::string_view line) {
  std::string open;  // the quotes and the braces within templates that aren't closed yet
  for (std::size_t at = 0; at < line.size(); ++at) {
    const char c = line[at];
    const bool is_in_text = !open.empty() && open.back() != '{';
    if (!is_in_text) {
      if (c == '/') return open.empty() && !line.substr(at).contains('`');
      if (c == '`' || c == '"' || c == '\'' || (c == '{' && !open.empty())) open += c;
      if (c == '}' && !open.empty()) open.pop_back();
    } else if (c == '\\') {
      ++at;
    } else if (c == open.back()) {
      open.pop_back();
    } else if (open.back() == '`' && line.substr(at).starts_with("${")) {
      open += line[++at];
    }
  }
  return open.empty();
}

std::string_view last_line_of(std::string_view code) { return code.substr(code.rfind('\n') + 1); }

// Returns the length of the docstring that `rest` begins with, or 0. `code` is what precedes it.
std::size_t docstring_length(std::string_view code, std::string_view rest) {
  if (!rest.starts_with(R"(""")") || last_line_of(code).find_first_not_of(" \t") != code.npos) return 0;
  std::string_view above = last_line_of(code.substr(0, code.find_last_not_of(" \t\r\n") + 1));
  above.remove_prefix(std::min(above.find_first_not_of(" \t"), above.size()));
  const auto is_start = [&](std::string_view word) { return above.starts_with(word); };
  const bool follows_head =
      above.ends_with(':') && std::ranges::any_of(std::array{"def ", "async def ", "class ", ")"}, is_start);
  const std::size_t closing = rest.find(R"(""")", 3);
  if ((!follows_head && !above.empty()) || closing == rest.npos || rest[closing - 1] == '\\') return 0;
  return rest.substr(closing + 3).starts_with('\n') ? closing + 3 : 0;
}

// An f-string may have further strings within its braces, as f"{colours["#"]}" has.
bool may_be_in_f_string(std::string_view line) {
  return has_any_part(line, {"f\"", "f'"}) && std::ranges::count(line, '{') > std::ranges::count(line, '}');
}

// Whether a statement that follows `code` is at the top level of its module, or of a class there.
bool is_outside_functions(std::string_view code) {
  const std::size_t indentation = last_line_of(code).size();
  if (last_line_of(code).find_first_not_of(" \t") != code.npos) return false;
  if (indentation == 0) return true;
  for (std::size_t end = code.rfind('\n'); end != code.npos; end = code.rfind('\n')) {
    code = code.substr(0, end);
    if (last_line_of(code).find_first_not_of(" \t") < indentation) return last_line_of(code).starts_with("class ");
  }
  return false;
}

struct FunctionHead {
  std::size_t length = 0;  // in the source, up to its colon
  std::string code;        // without annotations and white space
};

// Returns nothing unless `rest` begins with the head of a function that has only simple strings, and no comment.
std::optional<FunctionHead> head_without_annotations(std::string_view rest) {
  if (!rest.starts_with("def ") && !rest.starts_with("async def ")) return std::nullopt;
  FunctionHead head = {rest.find("def ") + 4, std::string(rest.substr(0, rest.find("def ") + 4))};
  bool is_in_annotation = false, is_in_result = false;
  for (int depth = 0; head.length < rest.size(); ++head.length) {
    const std::string_view next = rest.substr(head.length);
    const char c = next[0];
    if (c == ':' && depth == 0) return head;
    if (c == '#' || c == '\\' || next.starts_with("lambda")) break;
    if (depth == 1 && (c == ',' || c == '=' || c == ')')) is_in_annotation = false;
    if (depth == 1 && c == ':') is_in_annotation = true;
    if (depth == 0 && next.starts_with("->")) is_in_result = true;
    const std::size_t closing = c == '"' || c == '\'' ? next.find(c, 1) : 0;
    if (closing == next.npos || next.substr(0, closing).find_first_of("\\\n{") != next.npos) break;
    if (closing == 1 && next.substr(1).starts_with(next.substr(0, 2))) break;  // a string in three quotes
    depth += int(std::string_view("([{").contains(c)) - int(std::string_view(")]}").contains(c));
    if (!is_in_annotation && !is_in_result && c != ' ' && c != '\n') head.code += next.substr(0, closing + 1);
    head.length += closing;
  }
  return std::nullopt;
}

// Docstrings and the annotations of functions describe Python's code.
enum class Descriptions { kept, removed };

std::string code_of_script(const std::string& text, bool is_shell, Descriptions descriptions) {
  const bool removes = descriptions == Descriptions::removed;
  std::string code, quote;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string_view rest = std::string_view(text).substr(at);
    const bool starts_word = code.empty() || code.back() == ' ' || code.back() == '\t' || code.back() == '\n';
    std::size_t length = 1;
    if (rest[0] == '\\' && !(is_shell && quote == "'")) {
      length = 2;
    } else if (!quote.empty()) {
      if (rest.starts_with(quote)) length = std::exchange(quote, "").size();
    } else if (const std::size_t docstring = removes ? docstring_length(code, rest) : 0) {
      at += docstring - 1;
      continue;
    } else if (const auto head = removes && starts_word ? head_without_annotations(rest) : std::nullopt;
               head && is_outside_functions(code)) {
      code += head->code;
      at += head->length - 1;
      continue;
    } else if (rest[0] == '\'' || rest[0] == '"') {
      length = !is_shell && rest.starts_with(std::string(3, rest[0])) ? 3 : 1;
      quote = rest.substr(0, length);
    } else if (is_shell ? rest.starts_with("<<") : rest[0] == '#' && may_be_in_f_string(last_line_of(code))) {
      return code.append(rest);
    } else if (rest[0] == '#' && (starts_word || !is_shell)) {
      const std::string comment(rest.substr(0, rest.find('\n')));
      at += comment.size() - 1;
      if (has_any_part(comment, {"#!", "coding:", "coding=", "cython:", "distutils:"})) code += comment;
      continue;
    } else if (rest[0] == '\n') {
      code.erase(code.find_last_not_of(" \t") + 1);
      if (code.empty() || code.back() == '\n') continue;
    }
    code += rest.substr(0, length);
    at += length - 1;
  }
  return code;
}

}  // namespace

// Only whole lines go, because a slash within a line may begin a regular expression.
std::string without_comment_lines(const std::string& text) {
  constexpr std::string_view blanks = " \t\r\n";
  const std::string_view all = text;
  std::string code;
  for (std::size_t at = all.find_first_not_of(blanks); at != std::string_view::npos;) {
    const bool is_block = all.substr(at).starts_with("/*");
    const std::size_t closing = is_block ? all.find("*/", at + 2) : at;
    const std::size_t end = std::min(all.find('\n', closing), all.size());
    std::string_view line = all.substr(at, end - at);  // For a block comment, this spans all of its lines.
    line = line.substr(0, line.find_last_not_of(blanks) + 1);
    // A block comment that began in the middle of a line may end on a line that looks like a whole comment.
    const bool is_comment = is_block ? closing + 2 == at + line.size()
                                     : line.starts_with("//") && line.find("*/") == std::string_view::npos;
    // Such comments select a test environment or a JSX compiler, or let bundlers drop a call ("__PURE__").
    if (is_comment && has_any_part(line, {"-environment", "@jsx", "@__", "#__"})) code.append(line).append("\n");
    if (!is_comment) {
      const std::size_t block = line.rfind("/*");
      const bool is_unclosed = block != std::string_view::npos && line.find("*/", block + 2) == std::string_view::npos;
      if (is_unclosed || (line.contains('`') && !has_only_whole_templates(line)) || line.ends_with('\\'))
        return code.append(all.substr(at));
      code.append(line).append("\n");
    }
    at = all.find_first_not_of(blanks, end);
  }
  return code;
}

std::string without_hash_comments(const std::string& text, bool is_shell) {
  return code_of_script(text, is_shell, Descriptions::kept);
}

std::string without_descriptions(const std::string& text) { return code_of_script(text, false, Descriptions::removed); }

std::vector<std::string> lines_with_code(const std::string& path, const std::string& text) {
  static const std::set<std::string> scripts = {".R",  ".awk", ".bash", ".jl", ".jq",
                                                ".pl", ".py",  ".pyx",  ".rb", ".sh"};
  static const std::regex directive(R"(^\s*(#!|//(go:|line |export |#| *\+build|/ *<)))");
  const bool is_script = scripts.contains(std::filesystem::path(path).extension());
  const bool has_code_in_comments = text.find("import \"C\"") != std::string::npos;
  std::vector<std::string> lines;
  std::istringstream stream(text);
  bool is_in_comment = false;
  for (std::string line; std::getline(stream, line);) {
    std::size_t first = line.find_first_not_of(" \t\r");
    if (first == std::string::npos) continue;
    if (!is_script && !has_code_in_comments && (is_in_comment || line.compare(first, 2, "/*") == 0)) {
      const std::size_t end = line.find("*/", first);
      is_in_comment = end == std::string::npos;
      if (is_in_comment || line.find_first_not_of(" \t\r", end + 2) == std::string::npos) continue;
    }
    const bool is_comment = is_script ? line[first] == '#' : line.compare(first, 2, "//") == 0;
    if (!is_comment || has_code_in_comments || std::regex_search(line.substr(first, 100), directive))
      lines.push_back(line);
  }
  return lines;
}

bool is_comment_line(const std::string& path, const std::string& line) {
  constexpr std::string_view marks[] = {"//", "/*", "* ", "*/", "\"\"\"", "'''", "-- ", "<!--", "# "};
  if (line.starts_with('#') && !is_compiled_source(path) && !path.ends_with("js") && !path.ends_with("ts")) return true;
  if (line.starts_with("--") && path.ends_with(".sql")) return true;
  return !line.starts_with("//go:") && std::ranges::any_of(marks, [&](auto mark) { return line.starts_with(mark); });
}

std::string without_comments_and_strings(std::string_view text) {
  std::string code;
  bool is_at_line_start = true;
  while (!text.empty()) {
    const auto end_of = [&](std::string_view terminator, std::size_t from = 0) {
      const std::size_t at = text.find(terminator, from);
      return at == std::string_view::npos ? text.size() : at + terminator.size();
    };
    const char c = text[0];
    const bool follows_identifier = !code.empty() && is_word_character(code.back());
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

}  // namespace harness
