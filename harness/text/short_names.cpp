#include "harness/text/short_names.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <iterator>
#include <string_view>

namespace harness {
namespace {

constexpr std::size_t max_unshortened_name_length = 60;

bool is_name_character(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '_'; }

// Returns the position after the bracket that closes the one at `open`.
std::size_t after_brackets(std::string_view name, std::size_t open) {
  int depth = 0;
  for (std::size_t i = open; i < name.size(); ++i) {
    if (std::string_view("<([{").find(name[i]) != std::string_view::npos) ++depth;
    const bool is_arrow = name[i] == '>' && name[i - 1] == '-';
    if (std::string_view(">)]}").find(name[i]) != std::string_view::npos && !is_arrow && --depth == 0) return i + 1;
  }
  return name.size();
}

// In "example.org/mixer/v2.Mix", "/v2" is the major version of Go's module, and the package is called mixer.
std::size_t major_version_length(std::string_view rest) {
  const std::size_t end = rest.find_first_not_of("0123456789", 2);
  const bool is_version = rest.starts_with("/v") && end > 2 && end < rest.size() && rest[end] == '.';
  // Versions 0 and 1 have no such suffix, so a folder "v1" is a package of that name.
  return is_version && rest.substr(0, end) != "/v0" && rest.substr(0, end) != "/v1" ? end : 0;
}

// Splits a name at "::", and drops the return type and any text in brackets.
std::vector<std::string> scopes_of_function(std::string_view name) {
  std::vector<std::string> scopes(1);
  for (std::size_t i = 0; i < name.size();) {
    const std::string_view rest = name.substr(i);
    std::string& scope = scopes.back();
    if (scope.empty() && rest.starts_with("operator") && rest.size() > 8 && !is_name_character(rest[8])) {
      std::size_t end = rest.find_first_not_of("<>=!+-*/%&|^~,", 8);
      if (rest.starts_with("operator()") || rest.starts_with("operator[]")) end = 10;
      if (rest[8] == ' ') end = rest.find_first_of("<(");
      scope = rest.substr(0, end);
      i += scope.size() + std::size_t(rest.substr(scope.size()).starts_with(" <"));
    } else if (rest.starts_with("::")) {
      if (!scope.empty()) scopes.emplace_back();
      i += 2;
    } else if (rest.starts_with(" const::")) {  // a lambda inside a const member function
      i += 6;
    } else if (rest[0] == ' ') {
      scopes.assign(1, "");
      ++i;
    } else if (std::string_view("<([{").find(rest[0]) != std::string_view::npos) {
      const std::string_view inside = rest.substr(1, after_brackets(rest, 0) - 2);
      // Rust writes "<Type as Trait>::method", and Go "package.(*Type).Method".
      if (rest[0] == '<' && scope.empty() && scopes.size() == 1 && inside.size() + 2 < rest.size())
        scopes = scopes_of_function(inside.substr(0, inside.find(" as ")));
      else if (rest[0] == '<' && scope.empty() && scopes.size() == 1)
        scope = rest;  // Python writes "<listcomp>".
      else if (rest[0] == '(' && scope.ends_with('.'))
        scope += scopes_of_function(inside.substr(std::size_t(inside.starts_with('*')))).back();
      i += after_brackets(rest, 0);
    } else {
      if (const std::size_t suffix = major_version_length(rest); suffix > 0) {
        i += suffix;
        continue;
      }
      if (rest[0] == '/') scope.clear();
      if (rest[0] != '/' && rest[0] != '&') scope += rest[0];
      ++i;
    }
  }
  if (scopes.size() > 1 && scopes.back().empty()) scopes.pop_back();
  // A lambda or a closure is named after its enclosing function.
  if (scopes.size() > 1 && scopes.back() == "operator()" && name.find("{lambda") != std::string_view::npos)
    scopes.pop_back();
  return scopes;
}

std::vector<std::string> identifiers_in_name(const std::string& name) {
  std::vector<std::string> words(1);
  for (const char c : name) {
    if (is_name_character(c)) words.back() += c;
    if (!is_name_character(c) && !words.back().empty()) words.emplace_back();
  }
  return words;
}

// Returns the first identifier of `name` that isn't at the same position in `other`.
std::string first_differing_identifier(const std::string& name, const std::string& other) {
  const std::vector<std::string> name_words = identifiers_in_name(name), other_words = identifiers_in_name(other);
  const auto differing = std::ranges::mismatch(name_words, other_words).in1;
  return differing == name_words.end() ? "" : *differing;
}

}  // namespace

std::string short_function_name(const std::string& name) {
  // Profilers for scripting languages describe anonymous functions in words, such as "callback in parse".
  if (name.find_first_of(":<(/[") == std::string::npos) return name;
  const std::vector<std::string> scopes = scopes_of_function(name);
  if (scopes.back().empty()) return name;
  std::string last = scopes.back();
  // Python writes "outer.<locals>.inner".
  for (std::size_t at = 0; (at = last.find("..")) != std::string::npos;) last.erase(at, 1);
  if (last.ends_with('.')) last.pop_back();
  return scopes.size() == 1 ? last : scopes[scopes.size() - 2] + "::" + last;
}

std::string unqualified_name(const std::string& name) {
  const std::string shortened = short_function_name(name);
  const std::size_t colons = shortened.rfind("::");
  return colons == std::string::npos ? shortened : shortened.substr(colons + 2);
}

std::string without_abi_tags(std::string name) {
  for (std::size_t at = 0; (at = name.find("[abi:", at)) != std::string::npos;)
    name.erase(at, after_brackets(name, at) - at);
  return name;
}

std::vector<std::string> short_function_names(const std::vector<std::string>& symbols) {
  std::vector<std::string> names;
  std::ranges::transform(symbols, std::back_inserter(names), without_abi_tags);
  std::vector<std::string> without_arguments = names;
  for (std::string& name : without_arguments) {
    if (name.size() > max_unshortened_name_length && name.find('<') != std::string::npos && !name.ends_with(')'))
      name = short_function_name(name);
  }
  std::vector<std::string> shortened = without_arguments;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (without_arguments[i] == names[i]) continue;
    std::vector<std::string> differences;
    for (std::size_t other = 0; other < names.size(); ++other) {
      const std::string word =
          without_arguments[other] == without_arguments[i] ? first_differing_identifier(names[i], names[other]) : "";
      if (!word.empty() && std::ranges::count(differences, word) == 0) differences.push_back(word);
    }
    shortened[i] += "<...";
    for (const std::string& word : differences) shortened[i] += word + "...";
    shortened[i] += ">";
  }
  return shortened;
}

}  // namespace harness
