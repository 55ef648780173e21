// Lists every file of a built checkout with a hash, so that two versions can be compared without reading them again.
// Files that benchmarks write later aren't in the list.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace harness {

struct ManifestEntry {
  enum class Type : char { file = 'f', folder = 'd', link = 'l' };
  Type type = Type::file;
  bool is_tracked = false;  // If false, the build created the file.
  std::string hash = {};    // covers the content and the executable bit, or a symlink's target
  std::uint64_t bytes = 0;
  std::int64_t modified_ns = 0, changed_ns = 0;
  std::uint64_t inode = 0;
  unsigned mode = 0;  // the permissions
};

// The keys are paths from the root of the checkout.
using Manifest = std::map<std::string, ManifestEntry>;

// Describes one file, folder or link. Returns nothing for anything else. A file that hasn't been touched since its
// `earlier` entry isn't read again.
std::optional<ManifestEntry> scan_file(const std::string& path, const ManifestEntry* earlier = nullptr);

// Lists everything below `root`, except its .git folder. `tracked` has the paths of the commit, including its
// submodules. Files that haven't been written since the `earlier` manifest aren't read again.
Manifest scan_checkout(const std::filesystem::path& root, const std::set<std::string>& tracked,
                       const Manifest& earlier);

// A folder's manifest is stored next to it, rather than inside it, so that benchmarks never see the file.
std::string manifest_file(const std::filesystem::path& folder);
void write_manifest(const Manifest& manifest, const std::filesystem::path& folder);
std::optional<Manifest> read_manifest(const std::filesystem::path& folder);
// Returns the total size of the files without reading the whole manifest.
std::uint64_t manifest_bytes(const std::filesystem::path& folder);

// Returns the paths that only one version has, or that differ.
std::set<std::string> differing_paths(const Manifest& before, const Manifest& after);

}  // namespace harness
