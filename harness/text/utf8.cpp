#include "harness/text/utf8.h"

#include <utf8proc.h>

namespace harness {

Character first_character(std::string_view text) {
  utf8proc_int32_t code = 0;
  const utf8proc_ssize_t bytes =
      utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data()), utf8proc_ssize_t(text.size()), &code);
  return bytes > 0 ? Character{char32_t(code), std::size_t(bytes)} : Character{0xFFFD, 1};
}

void append_utf8(std::string& out, char32_t code) {
  utf8proc_uint8_t bytes[4] = {};
  const utf8proc_ssize_t size = utf8proc_encode_char(utf8proc_int32_t(code), bytes);
  out.append(reinterpret_cast<const char*>(bytes), std::size_t(size));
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
