// Tells whether two builds of the same commit have the same code, although build tools also write logs and timestamps.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "harness/builds/manifest.h"

namespace harness {

// Whether only build tools read this output, such as a log or a list of dependencies.
bool is_bookkeeping(const std::string& path, const ManifestEntry& entry);

// Returns the files that differ between two builds, apart from bookkeeping. The second build has to be a clean one.
std::set<std::string> differing_code(const std::filesystem::path& first_root, const Manifest& first,
                                     const std::filesystem::path& second_root, const Manifest& second);

}  // namespace harness
