#include "harness/binary/call_targets.h"

#include <optional>

#include "harness/binary/instruction_set.h"

namespace harness {
namespace {

// The next two functions return the address of the GOT slot that is used by the call instruction that ends at the file
// offset `end`. `bias` is the difference between addresses and file offsets in that segment.
std::optional<std::uint64_t> x86_called_slot(const ElfBytes& bytes, std::uint64_t end, std::uint64_t bias) {
  const auto displacement = bytes.at<std::int32_t>(end - 4);
  if (!displacement) return std::nullopt;
  std::uint64_t at = end + std::uint64_t(std::int64_t(*displacement));
  if (bytes.at<std::uint16_t>(end - 6) == 0x15ff) return at + bias;  // call *slot(%rip), from -fno-plt
  if (bytes.at<std::uint8_t>(end - 5) != 0xe8) return std::nullopt;
  // The call goes to a PLT entry, which jumps through a GOT slot: [endbr64] [bnd] jmp *slot(%rip)
  if (bytes.at<std::uint32_t>(at) == 0xfa1e0ff3) at += 4;
  if (bytes.at<std::uint8_t>(at) == 0xf2) ++at;
  const auto slot = bytes.at<std::int32_t>(at + 2);
  if (bytes.at<std::uint16_t>(at) != 0x25ff || !slot) return std::nullopt;
  return at + 6 + bias + std::uint64_t(std::int64_t(*slot));
}

std::optional<std::uint64_t> arm64_called_slot(const ElfBytes& bytes, std::uint64_t end, std::uint64_t bias) {
  constexpr std::uint32_t bti_c = 0xd503245f, register_bits = 31, plt_register = 17;
  const auto word = [&](std::uint64_t offset) { return bytes.at<std::uint32_t>(offset).value_or(0); };
  const auto sign_extended = [](std::uint64_t value, int bits) {
    return std::uint64_t(std::int64_t(value << (64 - bits)) >> (64 - bits));
  };
  // Both kinds of call load the slot in two steps: adrp xA, page; ldr xB, [xA, #offset]
  const auto loaded_slot = [&](std::uint64_t at, std::uint32_t target_register) -> std::optional<std::uint64_t> {
    const std::uint32_t adrp = word(at), ldr = word(at + 4);
    const std::uint32_t expected_ldr = 0xf9400000 | (adrp & register_bits) << 5 | target_register;
    if ((adrp & 0x9f000000) != 0x90000000 || (ldr & 0xffc003ff) != expected_ldr) return std::nullopt;
    const std::uint64_t pages = sign_extended((adrp >> 5 & 0x7ffff) << 2 | (adrp >> 29 & 3), 21);
    return ((((at + bias) >> 12) + pages) << 12) + std::uint64_t(ldr >> 10 & 0xfff) * 8;
  };
  const std::uint32_t call = word(end - 4);
  if ((call & 0xfffffc1f) == 0xd63f0000) return loaded_slot(end - 12, call >> 5 & register_bits);  // blr, from -fno-plt
  if (call >> 26 != 0x25) return std::nullopt;                                                     // bl
  const std::uint64_t plt_entry = end - 4 + 4 * sign_extended(call, 26);
  return loaded_slot(word(plt_entry) == bti_c ? plt_entry + 4 : plt_entry, plt_register);
}

bool is_got_slot_relocation(std::uint32_t relocation_type) {
  return relocation_type == R_X86_64_JUMP_SLOT || relocation_type == R_X86_64_GLOB_DAT ||
         relocation_type == R_AARCH64_JUMP_SLOT || relocation_type == R_AARCH64_GLOB_DAT;
}

}  // namespace

CallTargets::CallTargets(const std::string& file) : bytes_(bytes_of(file)) {
  const ElfBytes bytes(bytes_);
  const auto head = bytes.head();
  if (!head || instruction_set_of(bytes_) == nullptr) return;
  segments_ = bytes.segments(*head);
  const auto sections = bytes.table<Elf64_Shdr>(head->e_shoff, head->e_shnum);
  for (const Elf64_Shdr& section : sections) {
    if (section.sh_type != SHT_RELA || section.sh_link >= sections.size()) continue;
    const Elf64_Shdr& symbols = sections[section.sh_link];
    if (symbols.sh_type != SHT_DYNSYM || symbols.sh_link >= sections.size()) continue;
    for (const auto& slot : bytes.table<Elf64_Rela>(section.sh_offset, section.sh_size / sizeof(Elf64_Rela))) {
      if (!is_got_slot_relocation(ELF64_R_TYPE(slot.r_info))) continue;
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
  const auto head = bytes.head();
  const auto called_slot = head && head->e_machine == EM_AARCH64 ? arm64_called_slot : x86_called_slot;
  for (const ElfSegment& s : segments_) {
    if (offset < s.offset || offset - s.offset >= s.size) continue;
    const auto slot = called_slot(bytes, offset, s.address - s.offset);
    return slot ? by_slot(*slot) : "";
  }
  return "";
}

}  // namespace harness
