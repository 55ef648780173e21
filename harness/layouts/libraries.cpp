#include "harness/layouts/libraries.h"

#include <elf.h>
#include <fmt/format.h>

#include <cstring>
#include <filesystem>
#include <fstream>
#include <vector>

#include "harness/binary/elf_file.h"
#include "harness/support/error.h"

namespace harness {

RunPath run_path_of(const std::string& program) {
  const std::string bytes = bytes_of(program);
  const ElfBytes file(bytes);
  const auto head = file.head();
  if (!head) return {};
  RunPath found;
  const std::vector<Elf64_Shdr> sections = file.table<Elf64_Shdr>(head->e_shoff, head->e_shnum);
  for (const Elf64_Shdr& section : sections) {
    if (section.sh_type != SHT_DYNAMIC || section.sh_link >= sections.size()) continue;
    for (const Elf64_Dyn& entry : file.table<Elf64_Dyn>(section.sh_offset, section.sh_size / sizeof(Elf64_Dyn))) {
      if (entry.d_tag != DT_RUNPATH && entry.d_tag != DT_RPATH) continue;
      found = {file.text(sections[section.sh_link].sh_offset + entry.d_un.d_val), entry.d_tag == DT_RPATH};
      if (!found.is_inherited) return found;  // the loader ignores the other one then
    }
  }
  return found;
}

void redirect_libraries(const std::string& program, const std::string& from, const std::string& to) {
  std::fstream file(program, std::ios::in | std::ios::out | std::ios::binary);
  const auto read = [&](void* into, std::size_t size, std::uint64_t at) {
    return bool(file.seekg(std::streamoff(at)).read(static_cast<char*>(into), std::streamsize(size)));
  };
  Elf64_Ehdr head = {};
  if (!read(&head, sizeof head, 0) || head.e_ident[EI_CLASS] != ELFCLASS64) return;
  std::vector<Elf64_Shdr> sections(head.e_shnum);
  if (!read(sections.data(), sections.size() * sizeof(Elf64_Shdr), head.e_shoff)) return;
  for (const Elf64_Shdr& section : sections) {
    if (section.sh_type != SHT_DYNAMIC || section.sh_link >= sections.size()) continue;
    const Elf64_Shdr& names = sections[section.sh_link];
    std::string text(names.sh_size, '\0');
    if (!read(text.data(), text.size(), names.sh_offset)) return;
    for (std::size_t at = 0; (at = text.find(from, at)) != std::string::npos; at += to.size()) {
      text.replace(at, from.size(), to);
      file.seekp(std::streamoff(names.sh_offset + at)).write(to.data(), std::streamsize(to.size()));
    }
  }
}

}  // namespace harness
