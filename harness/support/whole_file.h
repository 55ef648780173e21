// Reads a whole file. If that fails, the caller decides whether it's an error, because often it isn't.
#pragma once

#include <fstream>
#include <optional>
#include <string>

namespace harness {

// Returns nothing if the file doesn't exist, is a folder, or can't be read to its end.
inline std::optional<std::string> whole_file(const std::string& path) {
  std::ifstream file(path, std::ios::binary);
  if (!file) return std::nullopt;
  std::string text;
  for (char part[1 << 16]; file.read(part, sizeof part), file.gcount() > 0;)
    text.append(part, std::size_t(file.gcount()));
  if (file.bad()) return std::nullopt;
  return text;
}

}  // namespace harness
