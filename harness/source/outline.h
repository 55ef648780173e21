// Estimates the structure of a source file from its text: imports, loops, benchmarks and tests. Blocks are found by
// their indentation, which works for all languages.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

namespace harness {

using OutlinedLines = std::vector<std::string>;

// Neither part has comments or empty lines. A directive that looks like a comment, such as //go:embed, is code.
struct SourceOutline {
  OutlinedLines imports = {};  // one entry for each statement, including criterion's lists of benchmarks
  OutlinedLines code = {};
};
SourceOutline outline_of(const std::string& path, const std::string& text);

// A statement at the top of a file or within another one, with its annotations and its body.
struct SourceBlock {
  std::size_t begin = 0, head = 0, end = 0;  // `head` is the first line after the annotations.
};
SourceBlock block_at(const OutlinedLines& lines, std::size_t begin);

// Whether the line begins a benchmark in a way that ordinary code doesn't resemble.
bool declares_benchmark(const std::string& line);
// Also accepts calls such as add("name", ...), which JavaScript's tools use.
bool begins_benchmark(const std::string& line);
bool begins_test(const std::string& line);

// Returns the first line of the outermost benchmark that contains this line, or "".
std::string enclosing_benchmark(const OutlinedLines& lines, std::size_t at);

// Returns the headers of the loops around a line, innermost first. Lines count from 1.
std::vector<int> enclosing_loop_heads(const std::vector<std::string>& lines, int number);

// Returns the index after a block. Its brackets may have the indentation of its first line.
std::size_t end_of_block(const OutlinedLines& lines, std::size_t head);

// Judges a single line, which has no indentation. That may also be a line of a list of imports.
bool is_import_line(const std::string& path, const std::string& line);

}  // namespace harness
