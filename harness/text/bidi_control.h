// Recognises the control characters of Unicode's bidirectional algorithm: marks, embeddings, overrides and isolates.
// They change the writing direction, so they can make one name look like another.
#pragma once

namespace harness {

constexpr bool is_bidi_control(char32_t code) {
  return code == 0x061C || code == 0x200E || code == 0x200F || (code >= 0x202A && code <= 0x202E) ||
         (code >= 0x2066 && code <= 0x2069);
}

}  // namespace harness
