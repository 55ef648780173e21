// What a build leaves and its suites need, by the shell patterns of bench.toml.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

namespace harness {

// Whether a path leads into a folder, or is it; both absolute, without links and dots.
bool lies_in(const std::filesystem::path& folder, const std::filesystem::path& path);

// A checkout, or what is kept of one, and the folder of bench.toml in it, from which patterns go.
struct Place {
  std::filesystem::path root, folder;
};

// The files and folders that the patterns name, nothing outside of the root among them.
std::set<std::filesystem::path> named_by(const std::vector<std::string>& patterns, const Place& place);

// Removes the files that they name, and those that links among them lead to, so that none of an earlier ref passes for
// what this build was to leave. Folders stay: a whole build can be in them.
void remove_files(const std::vector<std::string>& patterns, const Place& place);

// Copies all that they name to the same places below `root`, with what links lead to (detached_copy.h).
void copy_artefacts(const std::vector<std::string>& patterns, const Place& place, const std::filesystem::path& root);

}  // namespace harness
