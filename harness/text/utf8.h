// Reads text that may be anything as UTF-8: what is no valid character comes out as U+FFFD.
#pragma once

#include <string>
#include <string_view>

namespace harness {

struct Character {
  char32_t code = 0;
  std::size_t bytes = 0;  // taken from the text; at least 1
};

// The character at the beginning of a text that is not empty.
Character first_character(std::string_view text);

// Replaces each invalid sequence by U+FFFD.
std::string as_valid_utf8(std::string_view text);

// Returns how many columns a character takes on a terminal: 2 for wide ones such as 漢, and 0 for combining marks.
std::size_t character_width(char32_t code);

// Returns the longest beginning of a text that takes at most so many columns. It never ends within a character.
std::string_view first_columns(std::string_view text, std::size_t columns);

}  // namespace harness
