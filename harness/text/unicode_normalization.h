// Unicode normalisation. macOS stores "é" as "e" plus an accent, other systems as one character, and both look the
// same.
#pragma once

#include <string>
#include <string_view>

namespace harness {

// Returns the text in Normalization Form C, with precomposed letters. Invalid UTF-8 is returned unchanged.
std::string to_nfc(std::string_view text);

}  // namespace harness
