// Decodes files that are compressed with gzip, are in UTF-16 as PowerShell's > writes it, or have a byte-order mark.
#pragma once

#include <string>

namespace harness {

// Returns UTF-8 without a byte-order mark. Throws BadFormat if gzip data is damaged, truncated or too large.
std::string plain_text(std::string bytes);

// Converts text that isn't valid UTF-8 from Windows code page 1252, which includes Latin-1. Returns whether it did;
// text that isn't valid in that code page either is left unchanged.
bool make_utf8(std::string& text);

}  // namespace harness
