// The JavaScript hooks in this folder. CMake embeds them in the program.
#pragma once

#include <span>
#include <string_view>
#include <utility>

namespace harness {

extern const std::span<const std::pair<const char*, std::string_view>> node_hook_sources;  // name and text

}  // namespace harness
