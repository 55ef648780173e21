// Turns the bytes of other programs' files into UTF-8.
#pragma once

#include <string>

namespace harness {

struct DecodedText {
  std::string text;               // without a byte-order mark
  bool was_windows_1252 = false;  // It was neither UTF-8 nor UTF-16, so letters outside of ASCII may be wrong.
};

// Reads UTF-8, the UTF-16 of PowerShell's > operator, and the code page 1252 in which spreadsheets save CSV. Other
// bytes stay as they are. Throws BadFormat if UTF-16 is damaged.
DecodedText decode_text(std::string bytes);

}  // namespace harness
