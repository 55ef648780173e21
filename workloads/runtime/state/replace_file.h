// Replaces a file atomically, by writing a temporary file next to it and renaming the temporary file, so readers see
// either the old or the new contents. Symlinks are followed, and pipes and devices are written directly.
#pragma once

#include <cstdio>
#include <filesystem>
#include <string>
#include <system_error>

namespace workloads::swarm {

// Returns false and sets errno on failure.
inline bool replace_file(const std::string& path, const std::string& text) {
  std::error_code ignored;
  const std::filesystem::file_status status = std::filesystem::status(path, ignored);
  const bool is_file = std::filesystem::is_regular_file(status),
             is_replaced = is_file || !std::filesystem::exists(status);
  const std::string target = is_file ? std::filesystem::canonical(path, ignored).string() : path;
  const std::string output_path = is_replaced ? target + ".part" : target;
  std::FILE* file = std::fopen(output_path.c_str(), "we");
  if (file == nullptr) return false;
  const bool written = std::fwrite(text.data(), 1, text.size(), file) == text.size();
  return std::fclose(file) == 0 && written && (!is_replaced || std::rename(output_path.c_str(), target.c_str()) == 0);
}

}  // namespace workloads::swarm
