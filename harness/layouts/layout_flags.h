// The compiler flags that Layout::shuffled adds to those of the project.
#pragma once

namespace harness {

// These flags let the linker move each function, but leave function alignment up to the project.
inline constexpr const char* section_flags = "-ffunction-sections -fdata-sections";

// Code that won't be relinked gets these flags instead, so that an edit at least doesn't move other functions within
// their cache lines.
inline constexpr const char* fixed_alignment_flags = "-ffunction-sections -fdata-sections -falign-functions=64";

// Line tables map a slowdown to its source line, and don't change the code. The flag comes first, so that the project's
// own -g or -g0 wins.
inline constexpr const char* line_tables_flag = "-g1 ";

}  // namespace harness
