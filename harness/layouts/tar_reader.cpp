#include "harness/layouts/tar_reader.h"

#include <algorithm>
#include <charconv>
#include <cstddef>

namespace harness {
namespace {

constexpr std::size_t tar_block_size = 512;  // A header fills one block, and the file's data follows.

// A string that is shorter than its field is NUL-terminated.
std::string_view header_field(std::string_view header, std::size_t at, std::size_t size) {
  const std::string_view field = header.substr(at, size);
  return field.substr(0, field.find('\0'));
}

// Finds the path in records such as "30 path=/the/path\n".
std::string path_in_records(std::string_view records) {
  constexpr std::string_view key = " path=";
  const std::size_t at = records.find(key);
  if (at == std::string_view::npos) return "";
  records.remove_prefix(at + key.size());
  return std::string(records.substr(0, records.find('\n')));
}

}  // namespace

std::vector<PackedFile> files_in_tar(std::string_view tar) {
  std::vector<PackedFile> files;
  std::string long_path;  // A path too long for the header is stored in a preceding pax record.
  while (tar.size() >= tar_block_size) {
    const std::string_view header = tar.substr(0, tar_block_size), digits = header_field(header, 124, 12);
    std::size_t size = 0;
    const bool has_size = std::from_chars(digits.data(), digits.data() + digits.size(), size, 8).ec == std::errc();
    tar.remove_prefix(tar_block_size);
    if (header_field(header, 257, 6) != "ustar" || !has_size || size > tar.size()) break;
    const std::string_view bytes = tar.substr(0, size);
    tar.remove_prefix(std::min(tar.size(), (size + tar_block_size - 1) / tar_block_size * tar_block_size));
    if (header[156] == 'x') {
      long_path = path_in_records(bytes);
      continue;
    }
    std::string path(header_field(header, 345, 155));
    path += (path.empty() ? "" : "/") + std::string(header_field(header, 0, 100));
    files.push_back({long_path.empty() ? path : long_path, bytes});
    long_path.clear();
  }
  return files;
}

}  // namespace harness
