#include "harness/source/words.h"

#include <algorithm>
#include <regex>
#include <sstream>

namespace harness {

bool contains_word(const std::string& text, const std::string& word) {
  const auto is_in_word = [&](std::size_t at) { return at < text.size() && is_word_character(text[at]); };
  for (std::size_t at = text.find(word); at != std::string::npos; at = text.find(word, at + 1)) {
    if (!is_in_word(at - 1) && !is_in_word(at + word.size())) return true;
  }
  return false;
}

std::set<std::string> words_in(std::string_view text) {
  std::set<std::string> words;
  for (auto at = text.begin(); (at = std::find_if(at, text.end(), is_word_character)) != text.end();) {
    const auto end = std::find_if_not(at, text.end(), is_word_character);
    if (std::isdigit(static_cast<unsigned char>(*at)) == 0) words.emplace(at, end);
    at = end;
  }
  return words;
}

std::string without_bracketed(std::string_view text, char open, char close) {
  std::string out;
  int depth = 0;
  for (const char c : text) {
    depth += c == open ? 1 : 0;
    if (depth == 0) out += c;
    if (c == close && depth > 0) --depth;
  }
  return out;
}

std::string last_name(std::string_view function) {
  function = function.substr(
      0, std::min({function.find("::{lambda"), function.find("::'lambda"), function.find("::{{closure}}")}));
  function = function.substr(0, function.find("[abi:"));
  if (words_in(function).contains("operator")) return "operator";
  const std::string name = without_bracketed(without_bracketed(function, '<', '>'), '(', ')');
  return name.substr(name.find_last_of(": ") + 1);
}

std::string name_in_source(const std::string& function) {
  static const std::regex closure(R"((func|gowrap)?\d*)");
  std::istringstream parts(last_name(function.substr(0, function.find("[..."))));
  std::string name;
  for (std::string part; std::getline(parts, part, '.');) {
    if (part.size() > 20 || !std::regex_match(part, closure)) name = part.starts_with('#') ? part.substr(1) : part;
  }
  return name;
}

}  // namespace harness
