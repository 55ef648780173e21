#include "harness/binary/call_targets.h"

#include <optional>

#include "harness/binary/instruction_set.h"

namespace harness {
namespace {

// The next two functions return the address of the GOT slot that is used by the call instruction that ends at the file
// offset `end`. `bias` is the difference between addresses and file offsets in that segment.
std::optional<std::uint64_t> x86_called_slot(std::string_view bytes, std::uint64_t end, std::uint64_t bias) {
  const auto displacement = value_at<std::int32_t>(bytes, end - 4);
  if (!displacement) return std::nullopt;
  std::uint64_t at = end + std::uint64_t(std::int64_t(*displacement));
  if (value_at<std::uint16_t>(bytes, end - 6) == 0x15ff) return at + bias;  // call *slot(%rip), from -fno-plt
  if (value_at<std::uint8_t>(bytes, end - 5) != 0xe8) return std::nullopt;
  // The call goes to a PLT entry, which jumps through a GOT slot: [endbr64] [bnd] jmp *slot(%rip)
  if (value_at<std::uint32_t>(bytes, at) == 0xfa1e0ff3) at += 4;
  if (value_at<std::uint8_t>(bytes, at) == 0xf2) ++at;
  const auto slot = value_at<std::int32_t>(bytes, at + 2);
  if (value_at<std::uint16_t>(bytes, at) != 0x25ff || !slot) return std::nullopt;
  return at + 6 + bias + std::uint64_t(std::int64_t(*slot));
}

std::optional<std::uint64_t> arm64_called_slot(std::string_view bytes, std::uint64_t end, std::uint64_t bias) {
  constexpr std::uint32_t bti_c = 0xd503245f, register_bits = 31, plt_register = 17;
  const auto word = [&](std::uint64_t offset) { return value_at<std::uint32_t>(bytes, offset).value_or(0); };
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
  if (instruction_set_of(bytes_) == nullptr) return;
  const ElfFile elf(bytes_);
  is_arm64_ = elf.head()->e_machine == EM_AARCH64;
  segments_ = elf.segments();
  const std::vector<ElfSymbol> symbols = elf.symbols(SHT_DYNSYM);
  for (const ElfSection& section : elf.sections()) {
    for (const Elf64_Rela& slot : elf.relocations(section)) {
      if (is_got_slot_relocation(ELF64_R_TYPE(slot.r_info)) && ELF64_R_SYM(slot.r_info) < symbols.size())
        slots_[slot.r_offset] = symbols[ELF64_R_SYM(slot.r_info)].name;
    }
  }
}

std::string CallTargets::by_slot(std::uint64_t address) const {
  const auto found = slots_.find(address);
  return found == slots_.end() ? "" : found->second;
}

std::string CallTargets::before(std::uint64_t offset) const {
  const auto called_slot = is_arm64_ ? arm64_called_slot : x86_called_slot;
  for (const ElfSegment& s : segments_) {
    if (offset < s.offset || offset - s.offset >= s.size) continue;
    const auto slot = called_slot(bytes_, offset, s.address - s.offset);
    return slot ? by_slot(*slot) : "";
  }
  return "";
}

}  // namespace harness
