// Formats a count with its noun in the singular or plural: "1 commit", "2 commits", "2 processes".
#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <string>

namespace harness {

inline std::string number_of(std::size_t count, const std::string& noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : noun.ends_with('s') ? "es" : "s");
}

}  // namespace harness
