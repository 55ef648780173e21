// The instruction sets whose code can be analysed. An ELF file's header decides which one applies, not the machine that
// reads the file, so the tests for every instruction set run everywhere.
#pragma once

#include <cstdint>
#include <string_view>

namespace harness {

enum class RelocationKind : std::uint8_t {
  unknown,
  exact,        // The target is the symbol plus the addend.
  after_field,  // In code, the target is four bytes further on. In data, this is a `difference`.
  difference,   // The addend may include the distance to the start of a table, so the target is unknown.
};

struct InstructionSet {
  std::uint16_t machine;        // the value of e_machine
  std::string_view breakpoint;  // raises SIGTRAP
  std::string_view exit_99;     // calls exit_group(99) on Linux, which needs no C library and dumps no core
  RelocationKind (*kind_of)(std::uint32_t relocation_type);
};

// Returns nullptr unless the bytes are a 64-bit ELF file for x86-64 or arm64.
const InstructionSet* instruction_set_of(std::string_view elf_file);

// Whether this is one of the markers "$x" and "$d" that separate code from data in an arm64 file. They name no
// function.
bool is_mapping_symbol(std::string_view name);

}  // namespace harness
