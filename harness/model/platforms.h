// Interprets the names of platforms (lanes), such as "native/avx2" or "node/simd". No other code inspects these
// strings.
#pragma once

#include <string>
#include <string_view>

namespace harness {

inline constexpr const char* native_platform = "native";
inline constexpr const char* avx2_platform = "native/avx2";
inline constexpr const char* avx512_platform = "native/avx512";
inline constexpr const char* process_platform = "process";  // for programs that are measured as a whole

// Returns "native" for "native/avx2".
inline std::string platform_family(const std::string& platform) { return platform.substr(0, platform.find('/')); }

inline bool is_native_platform(std::string_view platform) { return platform.starts_with(native_platform); }
inline bool names_instruction_set(std::string_view platform) { return platform.starts_with("native/"); }
inline bool is_browser_platform(std::string_view platform) { return platform.starts_with("chromium/"); }
// A history appends its configuration, as in "node [22]".
inline bool is_javascript_tool_platform(std::string_view platform) {
  return platform.substr(0, platform.find(' ')) == "node";
}
inline bool is_webassembly(std::string_view platform) {
  return platform.starts_with("node/") || is_browser_platform(platform);
}

}  // namespace harness
