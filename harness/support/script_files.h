// The endings of the JavaScript and TypeScript files that Node can run.
#pragma once

#include <algorithm>
#include <string_view>

namespace harness {

inline constexpr std::string_view javascript_endings[] = {".js", ".mjs", ".cjs"};
inline constexpr std::string_view typescript_endings[] = {".ts", ".mts", ".cts"};

inline bool is_javascript_file(std::string_view path) {
  return std::ranges::any_of(javascript_endings, [&](std::string_view ending) { return path.ends_with(ending); });
}

inline bool is_typescript_file(std::string_view path) {
  return std::ranges::any_of(typescript_endings, [&](std::string_view ending) { return path.ends_with(ending); });
}

}  // namespace harness
