#include "harness/formats/text_decoding.h"

#include <algorithm>
#include <string_view>

#include "harness/formats/format.h"
#include "harness/formats/limits.h"
#include "harness/support/inflate.h"
#include "harness/text/utf8.h"

namespace harness {
namespace {

// A file may consist of several concatenated gzip streams.
std::string gunzip_all_streams(std::string_view packed) {
  std::string text;
  while (packed.starts_with("\x1f\x8b")) {
    const InflateStatus result = inflate_onto(text, packed, DeflateFormat::gzip, most_file_mib << 20);
    if (result == InflateStatus::too_large)
      throw BadFormat("the unpacked file has more than " + std::to_string(most_file_mib) + " MiB; split it");
    if (result == InflateStatus::cut_short)
      throw BadFormat("the gzip data is cut short; copy or download the file again");
    if (result == InflateStatus::damaged) throw BadFormat("the gzip data is damaged; copy or download the file again");
  }
  return text;
}

std::string from_utf16(const std::string& bytes, bool is_little_endian) {
  const auto code_unit_at = [&](std::size_t at) {
    const auto first = static_cast<unsigned char>(bytes[at]), second = static_cast<unsigned char>(bytes[at + 1]);
    return char32_t(is_little_endian ? first | second << 8 : first << 8 | second);
  };
  std::string out;
  out.reserve(bytes.size() / 2);
  for (std::size_t at = 0; at + 1 < bytes.size(); at += 2) {
    char32_t code = code_unit_at(at);
    const bool is_high_surrogate = code >= 0xD800 && code < 0xDC00;
    const char32_t next = is_high_surrogate && at + 3 < bytes.size() ? code_unit_at(at + 2) : 0;
    if (next >= 0xDC00 && next < 0xE000) {
      code = 0x10000 + ((code - 0xD800) << 10) + (next - 0xDC00);
      at += 2;
    } else if (code >= 0xD800 && code < 0xE000) {
      code = 0xFFFD;  // an unpaired surrogate
    }
    append_utf8(out, code);
  }
  return out;
}

// Detects UTF-16 without a byte-order mark: the first characters are ASCII with a zero byte at `zero_offset`.
bool looks_like_utf16(const std::string& bytes, std::size_t zero_offset) {
  if (bytes.size() < 4) return false;
  return bytes[zero_offset] == 0 && bytes[zero_offset + 2] == 0 && bytes[1 - zero_offset] != 0 &&
         bytes[3 - zero_offset] != 0;
}

// The characters 0x80 to 0x9F of code page 1252, or 0 if undefined. All others are the same as in Unicode.
constexpr char32_t cp1252_code_points[32] = {0x20AC, 0,      0x201A, 0x0192, 0x201E, 0x2026, 0x2020, 0x2021,
                                             0x02C6, 0x2030, 0x0160, 0x2039, 0x0152, 0,      0x017D, 0,
                                             0,      0x2018, 0x2019, 0x201C, 0x201D, 0x2022, 0x2013, 0x2014,
                                             0x02DC, 0x2122, 0x0161, 0x203A, 0x0153, 0,      0x017E, 0x0178};

bool is_utf8(std::string_view text) {
  while (!text.empty()) {
    const auto next =
        std::find_if(text.begin(), text.end(), [](char c) { return static_cast<unsigned char>(c) >= 0x80; });
    text.remove_prefix(std::size_t(next - text.begin()));
    if (text.empty()) return true;
    const Character c = first_character(text);
    if (c.code == 0xFFFD && !text.starts_with("\xEF\xBF\xBD")) return false;
    text.remove_prefix(c.bytes);
  }
  return true;
}

}  // namespace

bool make_utf8(std::string& text) {
  if (is_utf8(text)) return false;
  std::string out;
  out.reserve(text.size() + text.size() / 8);
  for (const char c : text) {
    const auto byte = static_cast<unsigned char>(c);
    const char32_t code = byte >= 0x80 && byte < 0xA0 ? cp1252_code_points[byte - 0x80] : byte;
    if (code == 0) return false;
    append_utf8(out, code);
  }
  text = std::move(out);
  return true;
}

std::string plain_text(std::string bytes) {
  if (bytes.starts_with("\x1f\x8b")) bytes = gunzip_all_streams(bytes);
  if (bytes.starts_with("\xFF\xFE") || looks_like_utf16(bytes, 1)) {
    bytes = from_utf16(bytes, true);
  } else if (bytes.starts_with("\xFE\xFF") || looks_like_utf16(bytes, 0)) {
    bytes = from_utf16(bytes, false);
  }
  if (bytes.starts_with("\xEF\xBB\xBF")) bytes.erase(0, 3);
  return bytes;
}

}  // namespace harness
