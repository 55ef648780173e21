#include "harness/binary/debug_sections.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/binary/elf_file.h"
#include "harness/support/hash_text.h"

namespace harness {
namespace {

bool is_debug_section(const ElfSection& section) {
  const bool has_debug_name = section.name.starts_with(".debug_") || section.name.starts_with(".zdebug_");
  return has_debug_name && (section.sh_flags & SHF_ALLOC) == 0;
}

bool is_linked(const ElfFile& elf) {
  return !elf.sections().empty() && (elf.head()->e_type == ET_EXEC || elf.head()->e_type == ET_DYN);
}

}  // namespace

std::vector<std::pair<std::uint64_t, std::uint64_t>> debug_sections(std::string_view bytes) {
  const ElfFile elf(bytes);
  std::vector<std::pair<std::uint64_t, std::uint64_t>> ranges;
  for (const ElfSection& section : elf.sections()) {
    if (is_linked(elf) && is_debug_section(section))
      ranges.emplace_back(section.sh_offset, section.sh_offset + section.sh_size);
  }
  return ranges;
}

DebugLevel debug_level(std::string_view bytes) {
  const ElfFile elf(bytes);
  if (!is_linked(elf)) return DebugLevel::unknown;
  if (elf.section(".debug_line") != nullptr || elf.section(".zdebug_line") != nullptr) return DebugLevel::lines;
  return elf.section(".symtab") != nullptr ? DebugLevel::symbols : DebugLevel::stripped;
}

std::string hash_without_debug_information(std::string_view bytes) {
  const ElfFile elf(bytes);
  if (!is_linked(elf) || std::ranges::none_of(elf.sections(), is_debug_section)) return hash_text(bytes);
  const Elf64_Ehdr& head = *elf.head();
  const auto from = [&](std::uint64_t offset) { return bytes.substr(std::min<std::uint64_t>(offset, bytes.size())); };
  const std::string_view segments = from(head.e_phoff).substr(0, head.e_phnum * sizeof(Elf64_Phdr));
  std::string parts = fmt::format("{} {}\n", head.e_entry, hash_text(segments));
  std::uint64_t end = head.e_shoff + elf.sections().size() * sizeof(Elf64_Shdr);
  for (const ElfSection& section : elf.sections()) {
    if (!section.bytes.empty()) end = std::max(end, section.sh_offset + section.bytes.size());
    const bool is_name_table =
        section.sh_type == SHT_SYMTAB || section.name == ".strtab" || section.name == ".shstrtab";
    if (is_debug_section(section) || is_name_table || section.name == ".note.gnu.build-id") continue;
    parts += fmt::format("{} {} {} {}\n", section.name, section.sh_addr, section.sh_size, hash_text(section.bytes));
  }
  // Packers append an archive to the executable.
  return hash_text(parts + hash_text(from(end)));
}

}  // namespace harness
