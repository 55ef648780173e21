// The sources of the hook that's loaded into JMH. CMake embeds them in the program.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <utility>

namespace harness {

extern const std::array<std::pair<std::string, std::string_view>, 4> java_hook_sources;  // name and text

}  // namespace harness
