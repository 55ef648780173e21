#include "harness/layouts/go_offsets.h"

#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <span>
#include <string_view>

namespace harness {
namespace {

// Go's package cmd/internal/goobj describes the format.
struct GoObjectHeader {
  char magic[8], fingerprint[8];
  std::uint32_t flags, block_starts[8];
};
struct [[gnu::packed]] GoSymbolRecord {
  std::uint32_t name_length, name_start;
  std::uint16_t abi;
  std::uint8_t kind, flags[2];
  std::uint32_t size, alignment;
};

// A function that fills whole cache lines passes its offset on to the next one. Anchors set that offset: they're
// aligned, and end at it. The runtime's printing and tracing serve as anchors, because every program has a few hundred
// of those functions, and no benchmark spends its time in them.
void pad_go_function(GoSymbolRecord& symbol, std::string_view name, std::uint32_t offset) {
  constexpr std::uint32_t line_bytes = 64;
  const bool is_fips_function = symbol.kind == 2 && name.starts_with("crypto/internal/fips140");
  if ((symbol.kind != 1 && !is_fips_function) || symbol.size == 0) return;
  const bool is_anchor =
      name.starts_with("runtime.print") || name.starts_with("runtime.trace") || name.starts_with("runtime.(*trace");
  if ((offset == 0 || is_anchor) && symbol.alignment < line_bytes) symbol.alignment = line_bytes;
  symbol.size = (symbol.size + line_bytes - 1) / line_bytes * line_bytes + (symbol.alignment < line_bytes ? 0 : offset);
}

void pad_go_object(std::span<char> object, std::uint32_t offset) {
  using namespace std::string_view_literals;
  constexpr std::size_t first_definitions = 3, end_of_definitions = 7;
  const std::string_view bytes(object.data(), object.size());
  GoObjectHeader header{};
  if (bytes.size() < sizeof header || !bytes.starts_with("\0go120ld"sv)) return;
  std::memcpy(&header, bytes.data(), sizeof header);
  const std::size_t begin = header.block_starts[first_definitions], end = header.block_starts[end_of_definitions];
  GoSymbolRecord symbol{};
  if (end > bytes.size() || (end - begin) % sizeof symbol != 0) return;
  for (std::size_t at = begin; at < end; at += sizeof symbol) {
    std::memcpy(&symbol, &object[at], sizeof symbol);
    const std::size_t name_start = symbol.name_start;
    pad_go_function(symbol, bytes.substr(std::min(name_start, bytes.size()), symbol.name_length), offset);
    std::memcpy(&object[at], &symbol, sizeof symbol);
  }
}

}  // namespace

std::string with_go_functions_at(std::uint32_t offset, std::string archive) {
  constexpr std::string_view archive_mark = "!<arch>\n", end_of_text_header = "\n!\n";
  constexpr std::size_t member_header_bytes = 60, size_field = 48, size_digits = 10;
  if (!archive.starts_with(archive_mark)) return archive;
  for (std::size_t at = archive_mark.size(); at + member_header_bytes <= archive.size();) {
    const std::size_t size = std::strtoul(archive.substr(at + size_field, size_digits).c_str(), nullptr, 10);
    at += member_header_bytes;
    const std::string_view member = std::string_view(archive).substr(at, size);
    const std::size_t text_end = member.find(end_of_text_header);
    if (member.starts_with("go object linux amd64 ") && text_end != member.npos)
      pad_go_object(std::span(archive).subspan(at, member.size()).subspan(text_end + end_of_text_header.size()),
                    offset);
    at += member.size() + member.size() % 2;
  }
  return archive;
}

}  // namespace harness
