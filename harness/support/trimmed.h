// Removes padding from both ends of a string.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace harness {

// `padding` lists the characters to remove, because file formats differ in which ones they ignore.
inline std::string trimmed(std::string_view text, std::string_view padding) {
  const std::size_t begin = text.find_first_not_of(padding);
  if (begin == std::string_view::npos) return "";
  return std::string(text.substr(begin, text.find_last_not_of(padding) + 1 - begin));
}

}  // namespace harness
