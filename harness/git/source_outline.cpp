#include "harness/git/source_outline.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <regex>
#include <set>
#include <sstream>

#include "harness/git/file_kinds.h"

namespace harness {
namespace {

// std::regex recurses for every character, so it only gets the start of a long line.
bool line_matches(const std::string& line, const std::regex& pattern) {
  constexpr std::size_t max_length = 400;
  return std::regex_search(line.substr(0, max_length), pattern);
}

std::size_t indentation_of(const std::string& line) { return line.find_first_not_of(" \t\r"); }

bool is_annotation_line(const std::string& line) {
  const std::size_t first = indentation_of(line);
  return (line[first] == '@' || line.compare(first, 2, "#[") == 0) && !line.ends_with('{') && !line.ends_with('}') &&
         !line.ends_with(';');
}

OutlinedLines lines_with_code(const std::string& path, const std::string& text) {
  static const std::set<std::string> scripts = {".R",  ".awk", ".bash", ".jl", ".jq",
                                                ".pl", ".py",  ".pyx",  ".rb", ".sh"};
  static const std::regex directive(R"(^\s*(#!|//(go:|line |export |#| *\+build|/ *<)))");
  const bool is_script = scripts.contains(std::filesystem::path(path).extension());
  const bool has_code_in_comments = text.find("import \"C\"") != std::string::npos;
  OutlinedLines lines;
  std::istringstream stream(text);
  bool is_in_comment = false;
  for (std::string line; std::getline(stream, line);) {
    std::size_t first = indentation_of(line);
    if (first == std::string::npos) continue;
    if (!is_script && !has_code_in_comments && (is_in_comment || line.compare(first, 2, "/*") == 0)) {
      const std::size_t end = line.find("*/", first);
      is_in_comment = end == std::string::npos;
      if (is_in_comment || line.find_first_not_of(" \t\r", end + 2) == std::string::npos) continue;
    }
    const bool is_comment = is_script ? line[first] == '#' : line.compare(first, 2, "//") == 0;
    if (!is_comment || has_code_in_comments || line_matches(line, directive)) lines.push_back(line);
  }
  return lines;
}

bool begins_import(const std::string& line) {
  static const std::regex import(R"(^\s*(#\s*include\b|import\s|from \S+ import|use \w|criterion_group!))");
  return line_matches(line, import);
}

// An empty line or a comment may have any indentation, so it neither begins nor ends a block.
bool shows_structure(const std::string& line) {
  const std::size_t first = indentation_of(line);
  if (first == std::string::npos) return false;
  return line.compare(first, 2, "//") != 0 && (line[first] != '#' || line.ends_with('{') || line.ends_with(']'));
}

// Returns `at`, and the first line of each block around it, innermost first.
std::vector<std::size_t> enclosing_heads(const OutlinedLines& lines, std::size_t at) {
  std::vector<std::size_t> heads;
  std::size_t depth = std::string::npos;
  for (std::size_t i = std::min(at + 1, lines.size()); i-- > 0 && depth > 0;) {
    const std::size_t indent = indentation_of(lines[i]);
    if (indent >= depth || (i != at && (lines[i][indent] == '{' || !shows_structure(lines[i])))) continue;
    depth = indent;
    heads.push_back(i);
  }
  return heads;
}

// Returns the index after a block. Its brackets may have the indentation of its first line.
std::size_t end_of_block(const OutlinedLines& lines, std::size_t head) {
  const std::size_t depth = indentation_of(lines[head]);
  std::size_t end = head + 1;
  for (std::size_t next = end; next < lines.size(); ++next) {
    const std::size_t indent = indentation_of(lines[next]);
    if (indent == std::string::npos || (indent <= depth && lines[next].compare(indent, 2, "# ") == 0)) continue;
    const char first = lines[next][indent];
    if (indent < depth || (indent == depth && first != '{' && first != '}' && first != ')')) break;
    end = next + 1;
  }
  return end;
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

SourceOutline outline_of(const std::string& path, const std::string& text) {
  const OutlinedLines lines = lines_with_code(path, text);
  SourceOutline outline;
  for (std::size_t at = 0; at < lines.size();) {
    if (!begins_import(lines[at])) {
      outline.code.push_back(lines[at++]);
      continue;
    }
    // Only an open bracket continues the statement, because the code after an #include may be indented.
    std::string& statement = outline.imports.emplace_back();
    std::ptrdiff_t open = 0;
    do {
      const std::string& line = lines[at++];
      statement += line + '\n';
      for (const char c : line.substr(0, std::min(line.find(" //"), line.find(" #"))))
        open += c == '(' || c == '{' ? 1 : c == ')' || c == '}' ? -1 : 0;
    } while (open > 0 && at < lines.size());
  }
  return outline;
}

SourceBlock block_at(const OutlinedLines& lines, std::size_t begin) {
  SourceBlock block{begin, begin, 0};
  while (block.head + 1 < lines.size() && is_annotation_line(lines[block.head])) ++block.head;
  block.end = end_of_block(lines, block.head);
  return block;
}

bool declares_benchmark(const std::string& line) {
  static const std::regex pattern(
      R"(benchmark::State|^\s*BENCH(MARK\w*)?\s*[({]|\*testing\.B\b|@Benchmark\b|def test.*\bbenchmark\b|)"
      R"(def (time|timeraw|track|mem|peakmem)_|&mut (Criterion|Bencher)|Bencher\)|)"
      R"(\.bench_(function|with_input)\(|#\[(divan::)?bench)");
  return line_matches(line, pattern);
}

bool begins_benchmark(const std::string& line) {
  static const std::regex call(R"(\b(bench|add)\(\s*['"`].*['"`]\s*,)");
  return declares_benchmark(line) || line_matches(line, call);
}

bool begins_test(const std::string& line) {
  static const std::regex pattern(R"(^\s*(TEST\w*\(|func (Test|Example|Fuzz)|(async )?def test|@Test\b|#\[test\]|)"
                                  R"(#\[cfg\(test\)\]|(it|test)\(\s*['"`]))");
  return line_matches(line, pattern);
}

std::string enclosing_benchmark(const OutlinedLines& lines, std::size_t at) {
  while (at + 1 < lines.size() && is_annotation_line(lines[at])) ++at;
  std::string outermost;
  for (const std::size_t i : enclosing_heads(lines, at)) {
    std::string head = lines[i];
    for (std::size_t above = i; above > 0 && is_annotation_line(lines[above - 1]); --above)
      head += "\n" + lines[above - 1];
    if (begins_benchmark(head)) outermost = head;
  }
  return outermost;
}

std::vector<int> enclosing_loop_heads(const std::vector<std::string>& lines, int number) {
  static const std::regex loop(R"(^\s*('?\w+: )?(for|while)\b)");
  std::vector<int> heads;
  if (number < 1 || std::size_t(number) > lines.size()) return heads;
  for (const std::size_t head : enclosing_heads(lines, std::size_t(number - 1))) {
    if (int(head) + 1 < number && line_matches(lines[head], loop)) heads.push_back(int(head) + 1);
  }
  return heads;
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

bool is_comment_line(const std::string& path, const std::string& line) {
  constexpr std::string_view marks[] = {"//", "/*", "* ", "*/", "\"\"\"", "'''", "-- ", "<!--", "# "};
  if (line.starts_with('#') && !is_compiled_source(path) && !path.ends_with("js") && !path.ends_with("ts")) return true;
  if (line.starts_with("--") && path.ends_with(".sql")) return true;
  return !line.starts_with("//go:") && std::ranges::any_of(marks, [&](auto mark) { return line.starts_with(mark); });
}

bool is_import_line(const std::string& path, const std::string& line) {
  static const std::regex go_package(R"(^(\w+ )?"[\w./-]+"$)");
  static const std::regex require(R"(^(const|let|var) .*= require\([^()]*\);?$|^\} from )");
  return begins_import(line) || line_matches(line, path.ends_with(".go") ? go_package : require);
}

bool declares_like_c(const std::string& path) {
  return path.ends_with(".java") || (is_compiled_source(path) && !path.ends_with(".go") && !path.ends_with(".rs"));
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

bool contains_word(const std::string& text, const std::string& word) {
  const auto is_letter = [&](std::size_t at) {
    return at < text.size() && (std::isalnum(static_cast<unsigned char>(text[at])) != 0 || text[at] == '_');
  };
  for (std::size_t at = text.find(word); at != std::string::npos; at = text.find(word, at + 1)) {
    if (!is_letter(at - 1) && !is_letter(at + word.size())) return true;
  }
  return false;
}

}  // namespace harness
