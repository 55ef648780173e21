#include "harness/languages/java/jar_entries.h"

#include <stdexcept>

#include "harness/support/inflate.h"

namespace harness {
namespace {

// Throws std::out_of_range if the number extends past the end.
std::size_t little_endian(std::string_view bytes, std::size_t at, std::size_t size) {
  std::size_t number = 0;
  while (size > 0) number = number << 8 | static_cast<unsigned char>(bytes.at(at + --size));
  return number;
}

}  // namespace

bool read_jar(std::string_view jar,
              const std::function<void(std::string_view name, const std::string& content)>& on_file) try {
  constexpr std::size_t stored = 0, deflated = 8, zip64_marker = 0xffff, max_bytes = 256 << 20;
  const auto read_field = [&](std::size_t at, std::size_t size) { return little_endian(jar, at, size); };
  const std::size_t end = jar.rfind("PK\5\6");
  if (end == std::string_view::npos || read_field(end + 10, 2) == zip64_marker) return false;
  std::size_t entry = read_field(end + 16, 4);  // in the central directory
  for (std::size_t remaining = read_field(end + 10, 2); remaining > 0; --remaining) {
    const std::size_t header = read_field(entry + 42, 4), method = read_field(entry + 10, 2);
    if (jar.substr(entry, 4) != "PK\1\2" || jar.substr(header, 4) != "PK\3\4") return false;
    std::string_view compressed =
        jar.substr(header + 30 + read_field(header + 26, 2) + read_field(header + 28, 2), read_field(entry + 20, 4));
    std::string content(method == stored ? compressed : "");
    if (method == deflated && inflate_onto(content, compressed, DeflateFormat::bare, max_bytes) != InflateStatus::whole)
      return false;
    if (content.size() != read_field(entry + 24, 4)) return false;
    const std::string_view name = jar.substr(entry + 46, read_field(entry + 28, 2));
    if (!name.ends_with('/')) on_file(name, content);
    entry += 46 + name.size() + read_field(entry + 30, 2) + read_field(entry + 32, 2);
  }
  return entry == end;
} catch (const std::out_of_range&) {
  return false;
}

}  // namespace harness
