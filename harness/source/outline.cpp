#include "harness/source/outline.h"

#include <algorithm>
#include <regex>

#include "harness/source/comments.h"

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

}  // namespace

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

bool is_import_line(const std::string& path, const std::string& line) {
  static const std::regex go_package(R"(^(\w+ )?"[\w./-]+"$)");
  static const std::regex require(R"(^(const|let|var) .*= require\([^()]*\);?$|^\} from )");
  return begins_import(line) || line_matches(line, path.ends_with(".go") ? go_package : require);
}

}  // namespace harness
