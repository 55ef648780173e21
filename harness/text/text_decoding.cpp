#include "harness/text/text_decoding.h"

#include <utf8.h>

#include <iterator>
#include <string_view>
#include <utility>

#include "harness/support/bad_format.h"

namespace harness {
namespace {

std::string from_utf16(std::string_view bytes, std::size_t high_byte) try {
  std::u16string units(bytes.size() / 2, 0);
  for (std::size_t i = 0; i < units.size(); ++i)
    units[i] = char16_t(std::uint8_t(bytes[2 * i + high_byte]) << 8 | std::uint8_t(bytes[2 * i + 1 - high_byte]));
  return utf8::utf16to8(units);
} catch (const utf8::exception&) {
  throw BadFormat("the text is damaged UTF-16; save it as UTF-8");
}

// iconv can't do this in a static program, because the C library loads its tables as modules.
std::string from_windows_1252(std::string_view bytes) {
  constexpr std::u32string_view from_0x80 = U"€\uFFFD‚ƒ„…†‡ˆ‰Š‹Œ\uFFFDŽ\uFFFD\uFFFD‘’“”•–—˜™š›œ\uFFFDžŸ";
  std::string text;
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    utf8::append(byte >= 0x80 && byte < 0xA0 ? from_0x80[byte - 0x80] : char32_t(byte), text);
  }
  return text;
}

}  // namespace

DecodedText decode_text(std::string bytes) {
  // Without a byte-order mark, UTF-16 shows in the high bytes of a file's first two letters, which are ASCII.
  const auto are_zero = [&](std::size_t at) {
    return bytes.size() >= 4 && bytes[at] == 0 && bytes[at + 2] == 0 && bytes[1 - at] != 0;
  };
  if (bytes.starts_with("\xFF\xFE") || are_zero(1)) {
    bytes = from_utf16(bytes, 1);
  } else if (bytes.starts_with("\xFE\xFF") || are_zero(0)) {
    bytes = from_utf16(bytes, 0);
  }
  if (utf8::starts_with_bom(bytes)) bytes.erase(0, 3);
  const bool may_be_windows_1252 = bytes.find_first_of("\x81\x8D\x8F\x90\x9D") == std::string::npos;
  if (!may_be_windows_1252 || utf8::is_valid(bytes)) return {std::move(bytes)};
  return {from_windows_1252(bytes), true};
}

}  // namespace harness
