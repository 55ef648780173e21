#include "harness/report/typeset.h"

#include <nlohmann/json.hpp>
#include <string>

namespace page {
namespace {

bool is_digit(char c) { return c >= '0' && c <= '9'; }

// Matches texts such as "+47.1 to +50.2 %" and "-3 B".
bool is_signed_number(const std::string& text) {
  return text.size() > 1 && (text[0] == '-' || text[0] == '+') && is_digit(text[1]);
}

// Makes the space before a % non-breaking and, if the text is a number, turns its hyphens into minus signs.
std::string typeset(const std::string& text) {
  const bool is_number = is_signed_number(text);
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool starts_word = i == 0 || text[i - 1] == ' ', follows_digit = i > 0 && is_digit(text[i - 1]);
    if (is_number && starts_word && text[i] == '-' && i + 1 < text.size() && is_digit(text[i + 1])) {
      out += "−";
    } else if (follows_digit && text.compare(i, 2, " %") == 0) {
      out += "\u00a0";
    } else {
      out += text[i];
    }
  }
  return out;
}

}  // namespace

void typeset(nlohmann::json& facts) {
  if (facts.is_string() && is_signed_number(facts.get_ref<const std::string&>())) {
    facts = typeset(facts.get<std::string>());
  } else if (facts.is_array()) {
    for (nlohmann::json& element : facts) typeset(element);
  } else if (facts.is_object()) {
    for (const auto& [key, value] : facts.items()) {
      if (key == "steps" || key == "name") continue;
      if (key == "text" && value.is_string()) {
        value = typeset(value.get<std::string>());
      } else {
        typeset(value);
      }
    }
  }
}

}  // namespace page
