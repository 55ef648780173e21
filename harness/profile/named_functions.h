// Finds the named functions of a source file from its text, in all supported languages. It's a heuristic, which is good
// enough to rank the suspects of a slowdown.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/git/source_functions.h"

namespace harness {

class NamedFunctions {
 public:
  NamedFunctions(const std::string& path, const std::vector<std::string>& lines);

  // Returns the innermost named function that has this line, or null if the line is at the top level.
  const SourceFunction* function_at(int line) const;
  const std::vector<SourceFunction>& functions() const { return functions_; }

 private:
  std::vector<SourceFunction> functions_;
};

std::set<std::string> words_in(std::string_view text);

// Returns the name that a profiler's function has in its source: "Next" for "lex.(*Lexer).Next.func1", and "parse" for
// "Parser.parse.<locals>.<genexpr>".
std::string name_in_source(const std::string& function);

}  // namespace harness
