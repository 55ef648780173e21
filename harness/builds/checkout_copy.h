// Gives a version its own tree: a copy of the whole checkout, including all build outputs.
#pragma once

#include <filesystem>
#include <string>

#include "harness/builds/manifest.h"

namespace harness {

// An earlier copy of the same folder. Object files that haven't changed since are hard-linked from it instead of being
// copied.
struct EarlierCopy {
  std::filesystem::path folder = {};
  Manifest manifest = {};
};

// Copies the files in the manifest from `source` to `copy`, except those that already exist. Symlinks into the checkout
// are redirected into the copy, and programs look for their libraries in `final`, the eventual path of `copy`.
// Returns the entries of the files that it copied unchanged, as scan_file() would describe the copies.
Manifest copy_checkout(const std::filesystem::path& source, const Manifest& manifest, const std::filesystem::path& copy,
                       const std::string& final, const EarlierCopy& earlier);

// Copies one file to a path that doesn't exist, with the permissions and the time in `entry`. Its owner may write the
// copy. Returns the entry of the copy.
ManifestEntry copy_file_as_listed(const std::string& from, const std::string& to, ManifestEntry entry);

// Copies a .git folder, if there is one. The times of its files stay the same, because git relies on that of the index.
void copy_git_folder(const std::filesystem::path& from, const std::filesystem::path& to);

}  // namespace harness
