#include "harness/binary/trapped_copy.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string_view>

#include "harness/binary/instruction_set.h"
#include "harness/binary/symbols.h"
#include "harness/support/whole_file.h"

namespace harness {

namespace fs = std::filesystem;

bool write_trapped(const std::string& executable, const std::set<std::string>& functions, const std::string& copy) {
  const auto ranges = Symbols(executable).places_of(functions);
  std::optional<std::string> bytes = whole_file(executable);
  if (!ranges || !bytes) return false;
  const InstructionSet* const instructions = instruction_set_of(*bytes);
  if (instructions == nullptr) return false;
  const std::string_view breakpoint = instructions->breakpoint, exit_99 = instructions->exit_99;
  for (const FilePart& range : *ranges) {
    if (range.offset + range.size > bytes->size()) return false;
    char* const code = bytes->data() + range.offset;
    // The breakpoints catch jumps into the middle of a function, and calls to a function that's too short to hold
    // exit_99.
    for (std::size_t i = 0; i < range.size; ++i) code[i] = breakpoint[i % breakpoint.size()];
    if (range.size >= exit_99.size()) std::ranges::copy(exit_99, code);
  }
  std::ofstream file(copy, std::ios::binary);
  file << *bytes;
  file.close();
  std::error_code error;
  fs::permissions(copy, fs::status(executable).permissions(), error);
  return file && !error;
}

}  // namespace harness
