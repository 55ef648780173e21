// The JavaScript hooks in this folder. CMake embeds them in the program.
#pragma once

#include <cctype>
#include <filesystem>
#include <fstream>
#include <span>
#include <string>
#include <string_view>
#include <utility>

namespace harness {

extern const std::span<const std::pair<const char*, std::string_view>> node_hook_sources;  // name and text

// Writes the hooks into an absolute `folder`, and returns the option with which Node loads the one called `entry`.
// NODE_OPTIONS is split at spaces, so the option has a percent-encoded URL.
inline std::string write_node_hooks(const std::filesystem::path& folder, const char* entry) {
  for (const auto& [name, text] : node_hook_sources) std::ofstream(folder / name) << text;
  constexpr std::string_view digits = "0123456789ABCDEF", unreserved = "/-_.~";
  std::string option = "--import=file://";
  for (const char c : (folder / entry).string()) {
    const auto byte = static_cast<unsigned char>(c);
    const bool is_plain = std::isalnum(byte) != 0 || unreserved.find(c) != std::string_view::npos;
    option += is_plain ? std::string{c} : std::string{'%', digits[byte / 16], digits[byte % 16]};
  }
  return option;
}

}  // namespace harness
