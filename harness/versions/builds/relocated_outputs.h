// Copies build outputs to another checkout, and rewrites the absolute paths in them to point there.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/versions/builds/manifest.h"

namespace harness {

// Replaces the path `from`, a build folder in the cache, with `to` in a file's bytes. In a binary file, `to` is padded
// with slashes, so that no offsets change. Returns nothing if the result might still refer to `from`, or be damaged.
std::optional<std::string> with_moved_root(std::string bytes, const std::filesystem::path& from,
                                           const std::filesystem::path& to);

// Copies the programs, libraries and data that a build made, without the files that only build tools need. Files that
// exist already stay, unless they're machine code. Returns false, and adds nothing, if a file can't be moved.
bool copy_products(const std::filesystem::path& from, const Manifest& manifest, const std::filesystem::path& to);

// Copies cargo's folders with the times of their files to a fresh checkout, in which cargo then only compiles the
// project's own packages. Returns false, and adds nothing, if there are none or they can't be moved.
bool copy_cargo_folders(const std::filesystem::path& from, const Manifest& manifest, const std::filesystem::path& to);

}  // namespace harness
