// Bounds-checked access to the bytes of an ELF file, or of a part of one (System V ABI).
#pragma once

#include <elf.h>

#include <cstdint>
#include <cstring>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/support/whole_file.h"

namespace harness {

// Returns the contents of a regular file. Anything else yields "", because reading a pipe or device may never end.
inline std::string bytes_of(const std::string& file) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(file, ignored) ? whole_file(file).value_or("") : "";
}

// A range of the file that is mapped into memory at run time.
struct ElfSegment {
  std::uint64_t offset, size, address;
};

class ElfBytes {
 public:
  explicit ElfBytes(std::string_view bytes) : bytes_(bytes) {}

  template <class T>
  std::optional<T> at(std::uint64_t offset) const {
    if (offset > bytes_.size() || bytes_.size() - offset < sizeof(T)) return std::nullopt;
    T found;
    std::memcpy(&found, bytes_.data() + offset, sizeof found);
    return found;
  }
  // Returns the NUL-terminated string at this offset.
  std::string text(std::uint64_t offset) const {
    if (offset >= bytes_.size()) return "";
    const char* start = bytes_.data() + offset;
    return {start, strnlen(start, bytes_.size() - offset)};
  }
  std::string_view part(std::uint64_t offset, std::uint64_t size) const {
    return offset > bytes_.size() ? std::string_view() : bytes_.substr(offset, size);
  }
  // Reads a table of `count` entries, stopping at the end of the file.
  template <class T>
  std::vector<T> table(std::uint64_t offset, std::uint64_t count) const {
    std::vector<T> found;
    for (std::uint64_t i = 0; i < count; ++i) {
      const auto entry = at<T>(offset + i * sizeof(T));
      if (!entry) break;
      found.push_back(*entry);
    }
    return found;
  }
  // Returns the ELF header, or nothing if this isn't a 64-bit ELF file.
  std::optional<Elf64_Ehdr> head() const {
    const auto head = at<Elf64_Ehdr>(0);
    const bool is_elf =
        head && std::memcmp(head->e_ident, ELFMAG, SELFMAG) == 0 && head->e_ident[EI_CLASS] == ELFCLASS64;
    return is_elf ? head : std::nullopt;
  }
  std::vector<ElfSegment> segments(const Elf64_Ehdr& head) const {
    std::vector<ElfSegment> found;
    for (const Elf64_Phdr& part : table<Elf64_Phdr>(head.e_phoff, head.e_phnum)) {
      if (part.p_type == PT_LOAD) found.push_back({part.p_offset, part.p_filesz, part.p_vaddr});
    }
    return found;
  }

 private:
  std::string_view bytes_;
};

}  // namespace harness
