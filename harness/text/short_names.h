// Shortens the names of functions, which templates can make hundreds of characters long.
#pragma once

#include <string>
#include <vector>

namespace harness {

// Returns the function's own name with its innermost scope, and without return type, template arguments or import path:
// "Lexer::next" for "int app::Lexer<char>::next<3>". Use it when the file name is shown too.
std::string short_function_name(const std::string& name);

// Returns the function's own name without any scope, which stays the same whether or not a compiler inlines it.
std::string unqualified_name(const std::string& name);

// Returns "spelling" for "spelling[abi:cxx11]". The compiler adds such tags, so readers don't know them from the
// source.
std::string without_abi_tags(std::string name);

// Shortens the long names in a list. Names that would become equal keep the template argument that differs, as in
// "sort<...float...>".
std::vector<std::string> short_function_names(const std::vector<std::string>& symbols);

}  // namespace harness
