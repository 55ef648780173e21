#include "harness/versions/source_outline.h"

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <regex>
#include <set>
#include <sstream>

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

}  // namespace

SourceOutline outline_of(const std::string& path, const std::string& text) {
  static const std::regex import(R"(^\s*(#\s*include\b|import\s|from \S+ import|use \w|criterion_group!))");
  const OutlinedLines lines = lines_with_code(path, text);
  SourceOutline outline;
  for (std::size_t at = 0; at < lines.size();) {
    if (!line_matches(lines[at], import)) {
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
  const std::size_t depth = indentation_of(lines[block.head]);
  for (block.end = block.head + 1; block.end < lines.size(); ++block.end) {
    const std::size_t indent = indentation_of(lines[block.end]);
    const char first = lines[block.end][indent];
    if (indent < depth || (indent == depth && first != '{' && first != '}' && first != ')')) break;
  }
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
  std::size_t depth = std::string::npos;
  for (std::size_t i = std::min(at + 1, lines.size()); i-- > 0;) {
    const std::size_t indent = indentation_of(lines[i]);
    if (indent >= depth || (i != at && lines[i][indent] == '{')) continue;
    depth = indent;
    std::string head = lines[i];
    for (std::size_t above = i; above > 0 && is_annotation_line(lines[above - 1]); --above)
      head += "\n" + lines[above - 1];
    if (begins_benchmark(head)) outermost = head;
  }
  return outermost;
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
