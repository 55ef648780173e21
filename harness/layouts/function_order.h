// Makes lld put the functions of a program in a random order, and at a chosen offset in their cache lines.
//
// lld has no option for the offset. So each function is preceded by a padding section that begins a cache line and is
// as long as the offset, and --symbol-ordering-file interleaves the two. lld then rounds the address up to the
// function's own alignment, so a function only gets offsets that the project's flags allow.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

struct LinkedFunctions {
  std::vector<std::string> names = {};
  std::uint16_t machine = 0;  // The padding needs the same processor and flags in its ELF header.
  std::uint32_t flags = 0;
};

// Reads the functions of a program or a shared library. It finds none if the file is stripped, or isn't 64-bit ELF.
LinkedFunctions linked_functions(std::string_view program);

// Returns the padding of a layout in bytes; layouts are numbered from 0. Functions that are aligned to 16 bytes begin
// at 16 * (layout % 4). Functions with smaller alignment, as with -Os, also get the offsets in between, over twelve
// rounds of four layouts.
std::size_t padding_bytes(std::size_t layout);

// Writes a layout's padding objects and function order into `folder`, along with a file named `options` that has the
// lld options for using them. Two versions of a program get the same order for the functions that they have in common.
void write_function_order(const LinkedFunctions& functions, std::size_t layout, const std::filesystem::path& folder,
                          const std::string& options);

}  // namespace harness
