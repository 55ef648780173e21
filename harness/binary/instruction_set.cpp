#include "harness/binary/instruction_set.h"

#include "harness/binary/elf_file.h"

namespace harness {
namespace {

// The types are listed in the x86-64 psABI, table 4.9.
RelocationKind x86_relocation_kind(std::uint32_t type) {
  constexpr std::uint32_t last_known = 51;  // R_X86_64_CODE_6_GOTPC32_TLSDESC, which older headers lack
  switch (type) {
    case R_X86_64_PC32:
    case R_X86_64_PLT32:
    case R_X86_64_GOTPCREL:
    case R_X86_64_GOTPCRELX:
    case R_X86_64_REX_GOTPCRELX:
      return RelocationKind::after_field;
    case R_X86_64_PC8:
    case R_X86_64_PC16:
    case R_X86_64_PC64:
      return RelocationKind::difference;
    default:
      return type <= last_known ? RelocationKind::exact : RelocationKind::unknown;
  }
}

// The types are listed in "ELF for the Arm 64-bit Architecture", section 5.7. An instruction's addend is relative to
// the symbol, even in each half of a pair such as adrp and add.
RelocationKind arm64_relocation_kind(std::uint32_t type) {
  constexpr std::uint32_t plt32 = 314, got_pc_relative32 = 315;  // Older headers lack these.
  const auto is_between = [&](std::uint32_t first, std::uint32_t last) { return type >= first && type <= last; };
  if (is_between(R_AARCH64_PREL64, R_AARCH64_PREL16) || is_between(plt32, got_pc_relative32))
    return RelocationKind::difference;
  const bool is_known = type == R_AARCH64_NONE || is_between(R_AARCH64_ABS64, R_AARCH64_MOVW_PREL_G3) ||
                        is_between(R_AARCH64_LDST128_ABS_LO12_NC, R_AARCH64_LD64_GOTPAGE_LO15) ||
                        is_between(R_AARCH64_TLSGD_ADR_PREL21, R_AARCH64_TLSLD_LDST128_DTPREL_LO12_NC);
  return is_known ? RelocationKind::exact : RelocationKind::unknown;
}

constexpr InstructionSet instruction_sets[] = {
    {.machine = EM_X86_64,
     .breakpoint = "\xcc",  // int3
     // mov $231, %eax; mov $99, %edi; syscall
     .exit_99 = {"\xb8\xe7\0\0\0\xbf\x63\0\0\0\x0f\x05", 12},
     .kind_of = x86_relocation_kind},
    {.machine = EM_AARCH64,
     .breakpoint = {"\0\0\x20\xd4", 4},  // brk #0
     // bti c; mov x8, #94; mov x0, #99; svc #0. With branch protection, a call through a pointer must land on bti.
     .exit_99 = {"\x5f\x24\x03\xd5\xc8\x0b\x80\xd2\x60\x0c\x80\xd2\x01\0\0\xd4", 16},
     .kind_of = arm64_relocation_kind},
};

}  // namespace

const InstructionSet* instruction_set_of(std::string_view elf_file) {
  const auto head = ElfFile(elf_file).head();
  for (const InstructionSet& set : instruction_sets) {
    if (head && head->e_machine == set.machine) return &set;
  }
  return nullptr;
}

bool is_mapping_symbol(std::string_view name) {
  return name == "$x" || name == "$d" || name.starts_with("$x.") || name.starts_with("$d.");
}

}  // namespace harness
