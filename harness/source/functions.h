// Finds the functions in source text. It needs neither a compiler nor its options, and also finds functions that a
// compiler would inline away.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

struct SourceFunction {
  std::string name;                 // the last component: "bar" for "Foo<T>::bar"
  std::size_t first = 0, last = 0;  // lines, from 1, of the declaration's start and the body's end
  std::set<std::string> words;      // all identifiers in its body, including its callees
};

// Reads C, C++, Java or Rust, by looking for a name, its parameters and a body in braces.
std::vector<SourceFunction> functions_in(std::string_view source);

// Also reads Python, Go and JavaScript, by their indentation.
class NamedFunctions {
 public:
  NamedFunctions(const std::string& path, const std::vector<std::string>& lines);

  // Returns the innermost named function that has this line, or null if the line is at the top level.
  const SourceFunction* function_at(int line) const;
  const std::vector<SourceFunction>& functions() const { return functions_; }

 private:
  std::vector<SourceFunction> functions_;
};

}  // namespace harness
