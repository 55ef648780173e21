#include "harness/impact/binary/call_targets.h"

namespace harness {

CallTargets::CallTargets(const std::string& file) : bytes_(bytes_of(file)) {
  const ElfBytes bytes(bytes_);
  const auto head = bytes.head();
  if (!head || head->e_machine != EM_X86_64) return;
  segments_ = bytes.segments(*head);
  const auto sections = bytes.table<Elf64_Shdr>(head->e_shoff, head->e_shnum);
  for (const Elf64_Shdr& section : sections) {
    if (section.sh_type != SHT_RELA || section.sh_link >= sections.size()) continue;
    const Elf64_Shdr& symbols = sections[section.sh_link];
    if (symbols.sh_type != SHT_DYNSYM || symbols.sh_link >= sections.size()) continue;
    for (const auto& slot : bytes.table<Elf64_Rela>(section.sh_offset, section.sh_size / sizeof(Elf64_Rela))) {
      const std::uint32_t type = ELF64_R_TYPE(slot.r_info);
      if (type != R_X86_64_JUMP_SLOT && type != R_X86_64_GLOB_DAT) continue;
      const auto symbol = bytes.at<Elf64_Sym>(symbols.sh_offset + ELF64_R_SYM(slot.r_info) * sizeof(Elf64_Sym));
      if (symbol) slots_[slot.r_offset] = bytes.text(sections[symbols.sh_link].sh_offset + symbol->st_name);
    }
  }
}

std::string CallTargets::by_slot(std::uint64_t address) const {
  const auto found = slots_.find(address);
  return found == slots_.end() ? "" : found->second;
}

std::string CallTargets::before(std::uint64_t offset) const {
  const ElfBytes bytes(bytes_);
  constexpr std::uint64_t operand_size = 4;  // size of the call's 32-bit displacement, in bytes
  if (offset < operand_size + 2) return "";
  const auto distance = bytes.at<std::int32_t>(offset - operand_size);
  const auto opcode = bytes.at<std::uint8_t>(offset - operand_size - 1),
             first = bytes.at<std::uint8_t>(offset - operand_size - 2);
  if (!distance || !opcode || !first) return "";
  for (const ElfSegment& s : segments_) {
    if (offset < s.offset || offset - s.offset >= s.size) continue;
    const std::uint64_t target = offset - s.offset + s.address + std::uint64_t(std::int64_t(*distance));
    if (*first == 0xff && *opcode == 0x15) return by_slot(target);  // call *slot(%rip), by -fno-plt
    if (*opcode != 0xe8) return "";
    // The call goes to a PLT entry, which jumps through a GOT slot: [endbr64] [bnd] jmp *slot(%rip)
    std::uint64_t at = target - s.address + s.offset;
    if (bytes.at<std::uint32_t>(at) == 0xfa1e0ff3) at += 4;
    if (bytes.at<std::uint8_t>(at) == 0xf2) ++at;
    const auto slot = bytes.at<std::int32_t>(at + 2);
    if (bytes.at<std::uint16_t>(at) != 0x25ff || !slot) return "";
    return by_slot(at + 2 + operand_size - s.offset + s.address + std::uint64_t(std::int64_t(*slot)));
  }
  return "";
}

}  // namespace harness
