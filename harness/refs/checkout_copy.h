// Gives a version a tree of its own: a copy of the whole checkout, with all that its build made.
#pragma once

#include <filesystem>
#include <string>

#include "harness/refs/manifest.h"

namespace harness {

// An earlier copy of the same folder. Object files that haven't changed since are shared with it.
struct EarlierCopy {
  std::filesystem::path folder = {};
  Manifest manifest = {};
};

// Copies all that the manifest lists from `source` to `copy`, except what's already there. Links into the checkout lead
// into the copy afterwards, and programs look for their libraries in `final`, the later name of `copy`.
void copy_checkout(const std::filesystem::path& source, const Manifest& manifest, const std::filesystem::path& copy,
                   const std::string& final, const EarlierCopy& earlier);

}  // namespace harness
