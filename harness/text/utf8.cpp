#include "harness/text/utf8.h"

#include <utf8.h>
#include <utf8proc.h>

namespace harness {

Character first_character(std::string_view text) {
  utf8proc_int32_t code = 0;
  const utf8proc_ssize_t bytes =
      utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()), utf8proc_ssize_t(text.size()), &code);
  return bytes > 0 ? Character{char32_t(code), std::size_t(bytes)} : Character{0xFFFD, 1};
}

std::string as_valid_utf8(std::string_view text) {
  // The library throws if the text ends within a character.
  std::string valid = utf8::replace_invalid(std::string(text) + ' ');
  valid.pop_back();
  return valid;
}

std::size_t character_width(char32_t code) { return std::size_t(utf8proc_charwidth(utf8proc_int32_t(code))); }

std::string_view first_columns(std::string_view text, std::size_t columns) {
  std::size_t end = 0;
  while (end < text.size()) {
    const Character next = first_character(text.substr(end));
    const std::size_t needed = character_width(next.code);
    if (needed > columns) break;
    columns -= needed;
    end += next.bytes;
  }
  return text.substr(0, end);
}

}  // namespace harness
