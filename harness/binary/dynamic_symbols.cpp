#include "harness/binary/dynamic_symbols.h"

#include "harness/binary/elf_file.h"

namespace harness {

std::set<std::string> dynamic_names(std::string_view file) {
  const ElfBytes bytes(file);
  const auto header = bytes.head();
  std::set<std::string> names;
  if (!header) return names;
  const auto sections = bytes.table<Elf64_Shdr>(header->e_shoff, header->e_shnum);
  for (const Elf64_Shdr& section : sections) {
    if (section.sh_type != SHT_DYNSYM || section.sh_link >= sections.size()) continue;
    for (const auto& symbol : bytes.table<Elf64_Sym>(section.sh_offset, section.sh_size / sizeof(Elf64_Sym)))
      names.insert(bytes.text(sections[section.sh_link].sh_offset + symbol.st_name));
  }
  names.erase("");
  return names;
}

}  // namespace harness
