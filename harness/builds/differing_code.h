// Tells whether two builds of the same commit have the same code, although build tools also write logs and timestamps.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "harness/builds/manifest.h"

namespace harness {

// Whether only build tools read this output, or it only affects a benchmark through another output.
bool is_intermediate_output(const std::string& path, const ManifestEntry& entry);

// Returns the files that differ between two builds, apart from intermediate outputs.
std::set<std::string> differing_code(const std::filesystem::path& first_root, const Manifest& first,
                                     const std::filesystem::path& second_root, const Manifest& second);

}  // namespace harness
