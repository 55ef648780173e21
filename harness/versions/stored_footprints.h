// Keeps footprints in files, beside their build.
#pragma once

#include <filesystem>
#include <optional>

#include "harness/versions/file_footprints.h"

namespace harness {

void store_footprint(const Footprint& footprint, const Manifest& manifest, const std::filesystem::path& file);
// Returns nothing if the file is unreadable, or if the files or packages that the trace touched have changed since.
std::optional<Footprint> load_footprint(const std::filesystem::path& file, const Manifest& manifest);

}  // namespace harness
