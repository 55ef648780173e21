// Finds the functions in C, C++ and Rust source text, by looking for a name, its parameters and a body in braces. It
// needs neither a compiler nor its options, and also finds functions that a compiler would inline away.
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

std::vector<SourceFunction> functions_in(std::string_view source);

// Returns the last component: "ns::Foo<int>::bar[abi:cxx11]" -> "bar". A lambda belongs to its enclosing function.
std::string last_name(std::string_view function);

}  // namespace harness
