// Resolves calls into shared libraries to their dynamic symbols. This names functions such as memcpy(), whose code has
// no symbol in a stripped libc. It reads the code of x86-64 and arm64.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "harness/binary/elf_file.h"

namespace harness {

class CallTargets {
 public:
  // A missing or damaged file, or one that isn't 64-bit ELF, is treated as having no calls.
  explicit CallTargets(const std::string& file);

  // Returns the symbol called by the instruction that ends at this file offset, or "" if it's local or unknown.
  std::string before(std::uint64_t offset) const;

 private:
  std::string by_slot(std::uint64_t address) const;

  std::string bytes_;
  bool is_arm64_ = false;
  std::vector<ElfSegment> segments_;
  std::map<std::uint64_t, std::string> slots_;  // symbol names, by the address of their GOT slot
};

}  // namespace harness
