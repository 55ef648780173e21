// Converts text to lower case, for case-insensitive comparisons.
#pragma once

#include <string>

namespace harness {

// Changes only ASCII letters, whatever the locale.
inline std::string lower_case(std::string text) {
  for (char& c : text) c = c >= 'A' && c <= 'Z' ? char(c + 32) : c;
  return text;
}

}  // namespace harness
