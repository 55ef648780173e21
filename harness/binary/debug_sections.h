// Finds the debug information in a linked ELF file. That information changes whenever a source line moves, even though
// the program's behaviour doesn't.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace harness {

// Returns the offsets at which each debug section begins and ends.
std::vector<std::pair<std::uint64_t, std::uint64_t>> debug_sections(std::string_view bytes);

// `unknown` means that the file is neither an executable nor a shared library.
enum class DebugLevel { unknown, stripped, symbols, lines };
DebugLevel debug_level(std::string_view bytes);

// Hashes an executable or a shared library without its debug information, and without the build ID and the symbol
// table, which depend on it. Any other file is hashed as a whole.
std::string hash_without_debug_information(std::string_view bytes);

}  // namespace harness
