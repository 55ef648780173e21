// Derives from a traced run which files of a version a benchmark depends on.
#pragma once

#include <set>
#include <string>

#include "harness/builds/manifest.h"
#include "harness/impact/commit_stamps.h"
#include "harness/versions/file_footprints.h"

namespace harness {

// Returns the paths of the manifest that the run touched, or that a longer run would probably read, because the run
// listed their folder. `start` is the path from the root to the folder in which the suite starts.
std::set<std::string> touched_files(const Footprint& footprint, const Manifest& manifest, const std::string& start);

// Returns the paths in a folder, each after a letter for its type; "" is the root.
std::set<std::string> names_in(const Manifest& manifest, const std::string& folder, const CommitStamps& stamps);

std::string hash_of_all(const Manifest& manifest);

// Resolves all symlinks in `path`, and returns the result relative to `root`.
std::string target_in(const std::string& root, const std::string& path);

}  // namespace harness
