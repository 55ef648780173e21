#include "harness/text/command_line.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/text/printable_text.h"
#include "harness/text/utf8.h"

namespace harness {
namespace {

bool is_shell_safe(char c) {
  const bool is_alphanumeric = (c >= '0' && c <= '9') || ((c | 32) >= 'a' && (c | 32) <= 'z');
  return is_alphanumeric || std::string_view("_-./=:@+,%^~").find(c) != std::string_view::npos;
}

// Returns \x escapes that a shell turns back into the character.
std::string hex_escapes(std::string_view character) {
  std::string out;
  for (const char c : character) out += fmt::format("\\x{:02x}", unsigned(static_cast<unsigned char>(c)));
  return out;
}

}  // namespace

std::string quoted(const std::string& word) {
  // A shell expands a tilde only at the start of a word.
  if (!word.empty() && word[0] != '~' && std::all_of(word.begin(), word.end(), is_shell_safe)) return word;
  std::string out = "'";
  for (const char c : word) out += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return out + "'";
}

std::string typed(std::string_view word) {
  if (visible(word) == word) return quoted(std::string(word));
  std::string out = "$'";
  while (!word.empty()) {
    const Character c = first_character(word);
    const std::string_view character = word.substr(0, c.bytes);
    if (c.code == '\'' || c.code == '\\') {
      out += '\\';
      out += character;
    } else if (c.code == '#' || c.code == 0xFFFD || visible(character) != character) {
      out += hex_escapes(character);
      // A hex digit that follows would be read as part of the escape.
      const std::string_view rest = word.substr(c.bytes);
      if (!rest.empty() && std::string_view("0123456789abcdefABCDEF").find(rest[0]) != std::string_view::npos)
        out += "'$'";
    } else {
      out += character;
    }
    word.remove_prefix(c.bytes);
  }
  return out + "'";
}

std::string command_line(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) line += (line.empty() ? "" : " ") + typed(word);
  return line;
}

std::string command_line(const std::string& command, const std::vector<std::string>& names,
                         const std::string& options) {
  const bool looks_like_option =
      std::any_of(names.begin(), names.end(), [](const auto& n) { return n.starts_with('-'); });
  const std::string suffix = options.empty() ? "" : " " + options, words = command_line(names);
  return command + (looks_like_option ? suffix + " -- " + words : " " + words + suffix);
}

}  // namespace harness
