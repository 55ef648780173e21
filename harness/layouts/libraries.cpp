#include "harness/layouts/libraries.h"

#include <elf.h>

#include <fstream>

#include "harness/binary/elf_file.h"

namespace harness {

RunPath run_path_of(const std::string& program) {
  const std::string bytes = bytes_of(program);
  const ElfFile elf(bytes);
  if (const auto folders = elf.dynamic_text(DT_RUNPATH)) return {std::string(*folders), false};
  const auto inherited = elf.dynamic_text(DT_RPATH);  // The loader only reads this if the other is missing.
  return {std::string(inherited.value_or("")), inherited.has_value()};
}

void redirect_libraries(const std::string& program, const std::string& from, const std::string& to) {
  const std::string bytes = bytes_of(program);
  const ElfFile elf(bytes);
  const ElfSection* const names = elf.section(".dynstr");
  if (names == nullptr) return;
  std::fstream file(program, std::ios::in | std::ios::out | std::ios::binary);
  for (std::size_t at = 0; (at = names->bytes.find(from, at)) != std::string::npos; at += from.size())
    file.seekp(std::streamoff(names->sh_offset + at)).write(to.data(), std::streamsize(to.size()));
}

}  // namespace harness
