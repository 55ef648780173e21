// Gives a version its own tree: a copy of the whole checkout, including all build outputs.
#pragma once

#include <filesystem>
#include <string>

#include "harness/versions/builds/manifest.h"

namespace harness {

// An earlier copy of the same folder. Object files that haven't changed since are hard-linked from it instead of being
// copied.
struct EarlierCopy {
  std::filesystem::path folder = {};
  Manifest manifest = {};
};

// Copies the files in the manifest from `source` to `copy`, except those that already exist. Symlinks into the checkout
// are redirected into the copy, and programs look for their libraries in `final`, the eventual path of `copy`.
void copy_checkout(const std::filesystem::path& source, const Manifest& manifest, const std::filesystem::path& copy,
                   const std::string& final, const EarlierCopy& earlier);

}  // namespace harness
