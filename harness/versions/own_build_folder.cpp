#include "harness/versions/own_build_folder.h"

#include <algorithm>
#include <filesystem>

#include "harness/git/artefacts.h"

namespace harness {

bool uses_build_folder(const Footprints& version, const Footprint& trial) {
  const std::string& root = version.folders().root;
  // Bazel, for example, builds outside of the checkout, in a folder that depends on the checkout's path.
  const auto is_link_to_build = [&](const std::string& path) {
    const auto found = version.manifest().find(path);
    if (found == version.manifest().end() || found->second.is_tracked ||
        found->second.type != ManifestEntry::Type::link)
      return false;
    std::error_code ignored;
    const std::filesystem::path target = std::filesystem::canonical(root + "/" + path, ignored);
    return std::filesystem::is_directory(target, ignored) && !lies_in(root, target);
  };
  return trial.reaches_build_folder || std::ranges::any_of(trial.probed, is_link_to_build);
}

bool needs_own_build_folder(const Footprints& version, const Footprint& trial) {
  const bool has_built_files = std::ranges::any_of(version.manifest(), [](const auto& file) {
    return !file.second.is_tracked && file.second.type != ManifestEntry::Type::folder;
  });
  return uses_build_folder(version, trial) || (trial.has_timed_out && has_built_files);
}

}  // namespace harness
