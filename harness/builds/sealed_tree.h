// Benchmarks may write into their version's tree, and the cache keeps that tree for later comparisons. So each tree is
// sealed after its build, and restored before it's used. Restoring takes one lstat() for each untouched file, and
// relies on nothing that the last user did when it ended, so it also works after a kill.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "harness/builds/manifest.h"

namespace harness {

// Records the files below `root`, and saves its .git folder. The record is stored next to `final`, the eventual path of
// the tree. Files that match their entry in `known` aren't read again.
void seal_tree(const std::filesystem::path& root, const std::filesystem::path& final, const Manifest& known);

// The places where a file can be found again. Whatever comes from them has to match the seal.
struct Originals {
  std::vector<std::filesystem::path> trees = {};
  std::function<void(const std::vector<std::string>& paths)> check_out = [](const auto&) {};  // the last resort
};

// Removes the files that were added since the tree was sealed, except code layouts, and puts back those that were
// changed or removed. Returns false if there is no seal, or if a file can't be found: the tree has to be built again.
// With `keeps_bytecode`, Python's compiled modules stay, too. Python itself checks that they match their sources.
bool restore_tree(const std::filesystem::path& root, const Originals& originals, bool keeps_bytecode = false);

// Works like remove_all(), but also if a build or a benchmark has made a folder read-only.
void remove_tree(const std::filesystem::path& path);

}  // namespace harness
