// Reads 64-bit ELF files through libelf.
#pragma once

#include <elf.h>

#include <cstdint>
#include <cstring>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/support/whole_file.h"

struct Elf;

namespace harness {

// Returns the contents of a regular file. Anything else yields "", because reading a pipe or device may never end.
inline std::string bytes_of(const std::string& file) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(file, ignored) ? whole_file(file).value_or("") : "";
}

// Reads a number from machine code or data, unless it would end after the bytes.
template <class T>
std::optional<T> value_at(std::string_view bytes, std::uint64_t offset) {
  if (offset > bytes.size() || bytes.size() - offset < sizeof(T)) return std::nullopt;
  T value;
  std::memcpy(&value, bytes.data() + offset, sizeof value);
  return value;
}

// A range of the file that is mapped into memory at run time.
struct ElfSegment {
  std::uint64_t offset, size, address;
};

struct ElfSection : Elf64_Shdr {
  std::string_view name, bytes;
};

struct ElfSymbol : Elf64_Sym {
  std::string_view name;
};

// The bytes must outlive it. A file of another kind has no header, and a damaged one has fewer sections or symbols.
class ElfFile {
 public:
  explicit ElfFile(std::string_view bytes);

  const std::optional<Elf64_Ehdr>& head() const { return head_; }
  const std::vector<ElfSection>& sections() const { return sections_; }  // by their indices
  const ElfSection* section(std::string_view name) const;                // null if there's none
  std::vector<ElfSegment> segments() const;
  std::vector<ElfSymbol> symbols(Elf64_Word table_type) const;  // SHT_SYMTAB or SHT_DYNSYM, in their order
  std::vector<Elf64_Rela> relocations(const ElfSection& section) const;
  std::optional<std::string_view> dynamic_text(Elf64_Sxword tag) const;  // such as that of DT_RUNPATH
  std::string_view build_id() const;

 private:
  template <class Entry>
  std::vector<Entry> entries_of(const ElfSection& section) const;
  std::string_view text_at(std::size_t table, std::size_t offset) const;

  std::shared_ptr<Elf> elf_;
  std::optional<Elf64_Ehdr> head_;
  std::vector<ElfSection> sections_;
};

}  // namespace harness
