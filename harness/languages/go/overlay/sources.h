// The files that are added to Go's package "testing". CMake embeds them in the program.
#pragma once

#include <array>
#include <string>
#include <string_view>
#include <utility>

namespace harness {

extern const std::array<std::pair<std::string, std::string_view>, 13> go_clock_sources;  // name and text

}  // namespace harness
