#include "harness/impact/binary/trapped_copy.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string_view>

#include "harness/impact/binary/symbols.h"
#include "harness/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;
using namespace std::string_view_literals;

// mov $231, %eax; mov $99, %edi; syscall. This is exit_group(99) on x86-64 Linux: it needs no libc and dumps no core.
constexpr std::string_view exit_instructions = "\xb8\xe7\0\0\0\xbf\x63\0\0\0\x0f\x05"sv;
constexpr char breakpoint = '\xcc';  // int3, in case something jumps into the middle of the function

}  // namespace

bool write_trapped(const std::string& executable, const std::set<std::string>& functions, const std::string& copy) {
  const auto ranges = Symbols(executable).places_of(functions);
  std::optional<std::string> bytes = whole_file(executable);
  if (!ranges || !bytes) return false;
  for (const FilePart& range : *ranges) {
    if (range.offset + range.size > bytes->size()) return false;
    const auto begin = bytes->begin() + std::ptrdiff_t(range.offset);
    std::fill_n(begin, range.size, breakpoint);
    if (range.size >= exit_instructions.size()) std::copy(exit_instructions.begin(), exit_instructions.end(), begin);
  }
  std::ofstream file(copy, std::ios::binary);
  file << *bytes;
  file.close();
  std::error_code error;
  fs::permissions(copy, fs::status(executable).permissions(), error);
  return file && !error;
}

}  // namespace harness
