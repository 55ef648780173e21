// The Python hooks in this folder. CMake embeds them in the program.
#pragma once

#include <filesystem>
#include <fstream>
#include <span>
#include <string_view>
#include <utility>

namespace harness {

extern const std::span<const std::pair<const char*, std::string_view>> python_hook_sources;  // name and text

inline void write_python_hooks(const std::filesystem::path& folder) {
  for (const auto& [name, text] : python_hook_sources) std::ofstream(folder / name) << text;
}

}  // namespace harness
