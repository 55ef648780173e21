// Decodes files that are compressed with gzip, are in UTF-16 (which PowerShell's > operator writes), or have a
// byte-order mark.
#pragma once

#include <string>

namespace harness {

// Returns UTF-8 without a byte-order mark. Throws BadFormat if gzip data is damaged, truncated or too large.
std::string plain_text(std::string bytes);

// If the text isn't valid UTF-8, converts it from Windows code page 1252, which includes Latin-1. Returns whether the
// text was converted. Text that isn't valid in that code page either is left unchanged.
bool make_utf8(std::string& text);

}  // namespace harness
