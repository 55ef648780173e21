#include "harness/layouts/libraries.h"

#include <elf.h>
#include <fmt/format.h>

#include <cstring>
#include <filesystem>
#include <fstream>
#include <vector>

#include "harness/binary/elf_file.h"
#include "harness/git/artefacts.h"
#include "harness/layouts/linked_code.h"
#include "harness/support/error.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

// Executables and shared libraries, wherever they lie below `folder`.
std::vector<std::string> programs_in(const std::string& folder) {
  std::vector<std::string> found;
  for (const fs::directory_entry& entry : fs::recursive_directory_iterator(folder)) {
    char head[SELFMAG] = {};
    if (entry.is_regular_file() && !entry.is_symlink() && std::ifstream(entry.path()).read(head, SELFMAG) &&
        std::memcmp(head, ELFMAG, SELFMAG) == 0) {
      found.push_back(entry.path());
    }
  }
  return found;
}

// What a program loads from below `folder`, as paths from there.
std::vector<std::string> loaded_from(const std::string& folder, const std::string& program) {
  std::vector<std::string> found;
  for (const fs::path& path : loaded_by(program)) {
    if (lies_in(folder, path)) found.push_back(path.lexically_relative(folder));
  }
  return found;
}

}  // namespace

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

void keep_libraries(const std::string& source, const std::string& kept, const std::string& final) {
  if (source == final) return;
  for (const std::string& program : programs_in(kept)) {
    const fs::path built = fs::path(source) / fs::path(program).lexically_relative(kept);
    for (const std::string& library : loaded_from(source, built)) {
      const fs::path to = fs::path(kept) / library;
      fs::create_directories(to.parent_path());
      fs::copy_file(fs::path(source) / library, to, fs::copy_options::skip_existing);
    }
  }
  for (const std::string& program : programs_in(kept)) {  // with the libraries
    redirect_libraries(program, source, final);
    const std::vector<std::string> left = loaded_from(source, program);
    if (left.empty()) continue;
    throw Error(Exit::build, fmt::format("{} loads {} from the source folder, so both versions would use the same "
                                         "library; link it statically, or with the run path $ORIGIN",
                                         fs::path(program).lexically_relative(kept).string(), left[0]));
  }
}

}  // namespace harness
