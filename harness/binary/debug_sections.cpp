#include "harness/binary/debug_sections.h"

#include <fmt/format.h>

#include <algorithm>

#include "harness/binary/elf_file.h"
#include "harness/support/hash_text.h"

namespace harness {
namespace {

struct NamedSection {
  std::string name;
  Elf64_Shdr header;

  bool is_debug() const {
    return (header.sh_flags & SHF_ALLOC) == 0 && (name.starts_with(".debug_") || name.starts_with(".zdebug_"));
  }
};

std::vector<NamedSection> sections_of_linked_file(const ElfBytes& elf) {
  const auto head = elf.head();
  if (!head || (head->e_type != ET_EXEC && head->e_type != ET_DYN)) return {};
  const auto headers = elf.table<Elf64_Shdr>(head->e_shoff, head->e_shnum);
  if (head->e_shstrndx >= headers.size()) return {};
  std::vector<NamedSection> sections;
  sections.reserve(headers.size());
  for (const Elf64_Shdr& header : headers)
    sections.push_back({elf.text(headers[head->e_shstrndx].sh_offset + header.sh_name), header});
  return sections;
}

}  // namespace

std::vector<std::pair<std::uint64_t, std::uint64_t>> debug_sections(std::string_view bytes) {
  std::vector<std::pair<std::uint64_t, std::uint64_t>> ranges;
  for (const NamedSection& section : sections_of_linked_file(ElfBytes(bytes))) {
    const Elf64_Shdr& header = section.header;
    if (section.is_debug()) ranges.emplace_back(header.sh_offset, header.sh_offset + header.sh_size);
  }
  return ranges;
}

DebugLevel debug_level(std::string_view bytes) {
  const std::vector<NamedSection> sections = sections_of_linked_file(ElfBytes(bytes));
  if (sections.empty()) return DebugLevel::unknown;
  const auto has = [&](std::string_view name) { return std::ranges::count(sections, name, &NamedSection::name) > 0; };
  if (has(".debug_line") || has(".zdebug_line")) return DebugLevel::lines;
  return has(".symtab") ? DebugLevel::symbols : DebugLevel::stripped;
}

std::string hash_without_debug_information(std::string_view bytes) {
  const ElfBytes elf(bytes);
  const auto head = elf.head();
  const std::vector<NamedSection> sections = sections_of_linked_file(elf);
  if (!head || std::ranges::none_of(sections, &NamedSection::is_debug)) return hash_text(bytes);
  const std::string_view segments = elf.part(head->e_phoff, head->e_phnum * sizeof(Elf64_Phdr));
  std::string parts = fmt::format("{} {}\n", head->e_entry, hash_text(segments));
  std::uint64_t end = head->e_shoff + sections.size() * sizeof(Elf64_Shdr);
  for (const NamedSection& section : sections) {
    const Elf64_Shdr& header = section.header;
    const std::uint64_t size = header.sh_type == SHT_NOBITS ? 0 : header.sh_size;
    if (size > 0) end = std::max(end, header.sh_offset + size);
    const bool is_name_table = header.sh_type == SHT_SYMTAB || section.name == ".strtab" || section.name == ".shstrtab";
    if (section.is_debug() || is_name_table || section.name == ".note.gnu.build-id") continue;
    parts += fmt::format("{} {} {} {}\n", section.name, header.sh_addr, header.sh_size,
                         hash_text(elf.part(header.sh_offset, size)));
  }
  // Packers append an archive to the executable.
  return hash_text(parts + hash_text(elf.part(end, bytes.size())));
}

}  // namespace harness
