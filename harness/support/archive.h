// Reads tar files and zip files, such as jars, through libarchive.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

namespace harness {

// Calls `on_file` with the path and contents of each regular file. Returns false if the archive is damaged, or if a
// file is larger than `max_file_bytes`.
[[nodiscard]] bool read_archive(
    std::string_view bytes, std::size_t max_file_bytes,
    const std::function<void(const std::string& path, const std::string& contents)>& on_file);

}  // namespace harness
