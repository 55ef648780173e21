// Estimates the structure of a source file from its text: comments, imports, functions, loops, benchmarks and tests.
// Blocks are found by their indentation, which works for all languages. Only the functions of languages like C are
// found by their braces (source_functions.h).
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/git/source_functions.h"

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

class NamedFunctions {
 public:
  NamedFunctions(const std::string& path, const std::vector<std::string>& lines);

  // Returns the innermost named function that has this line, or null if the line is at the top level.
  const SourceFunction* function_at(int line) const;
  const std::vector<SourceFunction>& functions() const { return functions_; }

 private:
  std::vector<SourceFunction> functions_;
};

// These judge a single line, which has no indentation. An import includes a line of a list of imports.
bool is_comment_line(const std::string& path, const std::string& line);
bool is_import_line(const std::string& path, const std::string& line);

// Whether a declaration in this language begins with its type, as in C and Java.
bool declares_like_c(const std::string& path);

bool contains_word(const std::string& text, const std::string& word);
std::set<std::string> words_in(std::string_view text);

// Returns the name that a profiler's function has in its source: "Next" for "lex.(*Lexer).Next.func1", and "parse" for
// "Parser.parse.<locals>.<genexpr>".
std::string name_in_source(const std::string& function);

}  // namespace harness
