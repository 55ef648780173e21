// Copies build outputs to another checkout, and rewrites the absolute paths in them to point there.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "harness/builds/manifest.h"

namespace harness {

// Replaces the path `from`, a build folder in the cache, with `to` in a file's bytes. In a binary file, `to` is padded
// with slashes, so that no offsets change. Returns nothing if the result might still refer to `from`, or be damaged.
std::optional<std::string> with_moved_root(std::string bytes, const std::filesystem::path& from,
                                           const std::filesystem::path& to);

// Copies the programs, libraries and data that a build produced, except for the files that only build tools need.
// Existing files are kept, unless they're machine code. Returns false, and adds nothing, if a file can't be relocated.
bool copy_products(const std::filesystem::path& from, const Manifest& manifest, const std::filesystem::path& to);

// Copies cargo's folders to a fresh checkout, preserving modification times, so that cargo only has to compile the
// project's own packages there. Returns false, and adds nothing, if there are no such folders or they can't be
// relocated.
bool copy_cargo_folders(const std::filesystem::path& from, const Manifest& manifest, const std::filesystem::path& to);

}  // namespace harness
