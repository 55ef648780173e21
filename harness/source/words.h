// Splits source text into words, and finds the names that functions have there.
#pragma once

#include <cctype>
#include <set>
#include <string>
#include <string_view>

namespace harness {

inline bool is_word_character(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'; }

bool contains_word(const std::string& text, const std::string& word);
std::set<std::string> words_in(std::string_view text);  // without numbers

// Removes everything between brackets of this kind.
std::string without_bracketed(std::string_view text, char open, char close);

// Returns the last component: "ns::Foo<int>::bar[abi:cxx11]" -> "bar". A lambda belongs to its enclosing function.
std::string last_name(std::string_view function);

// Returns the name that a profiler's function has in its source: "Next" for "lex.(*Lexer).Next.func1", and "parse" for
// "Parser.parse.<locals>.<genexpr>".
std::string name_in_source(const std::string& function);

}  // namespace harness
