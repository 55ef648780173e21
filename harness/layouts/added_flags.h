// Chooses the compiler flags that Layout::shuffled adds to those of the project (compiler_wrappers.h).
#pragma once

#include <string>

namespace harness {

struct Config;

// These flags let the linker move each function, but leave function alignment up to the project.
inline constexpr const char* section_flags = "-ffunction-sections -fdata-sections";

// Code that won't be relinked gets this flag, too, so that an edit at least doesn't move other functions within their
// cache lines.
inline constexpr const char* fixed_alignment_flag = "-falign-functions=64";

// Line tables map a slowdown to its source line. They don't change the code, but make files larger.
inline constexpr const char* line_tables_flag = "-g1";

std::string added_flags(const Config& config);

}  // namespace harness
