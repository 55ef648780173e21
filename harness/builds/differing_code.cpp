#include "harness/builds/differing_code.h"

#include <algorithm>

#include "harness/process/language.h"
#include "harness/source/file_kinds.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

bool is_object_or_archive(const std::string& path) {
  return path.ends_with(".o") || path.ends_with(".a") || path.ends_with(".rlib");
}

// Cargo's outputs include the libraries of macros, and whatever a build script writes.
bool is_cargo_output(const fs::path& file) {
  for (fs::path part = file.parent_path() / file.stem(); part.has_parent_path(); part = part.parent_path()) {
    if (has_cargo_hash(part)) return true;
  }
  return false;
}

// An archive, such as a jar, has the time of its build.
bool is_equal_for_its_language(const std::string& path, const fs::path& first_root, const fs::path& second_root) {
  return std::ranges::any_of(all_languages(), [&](const Language& language) {
    if (std::ranges::none_of(language.hashed_endings, [&](std::string_view ending) { return path.ends_with(ending); }))
      return false;
    const auto first = whole_file(first_root / path), second = whole_file(second_root / path);
    return first && second && language.hash(path, *first) == language.hash(path, *second);
  });
}

}  // namespace

bool is_bookkeeping(const std::string& path, const ManifestEntry& entry) {
  static const std::set<std::string> endings = {".cmake", ".d",   ".gch",   ".log",
                                                ".ninja", ".pch", ".rmeta", ".tsbuildinfo"};
  static const std::set<std::string> names = {
      ".fingerprint",   ".gradle",    ".modules.yaml", ".ninja_deps",   ".ninja_log",         ".rustc_info.json",
      "CMakeCache.txt", "CMakeFiles", "__pycache__",   "incremental",   "install-state.gz",   "maven-archiver",
      "maven-status",   "meson-info", "meson-logs",    "meson-private", ".package-lock.json", ".yarn-integrity",
      ".yarn-state.yml"};
  if (entry.type == ManifestEntry::Type::folder) return true;
  if (is_object_or_archive(path) && path.find("incremental/") == std::string::npos) return false;
  const fs::path file = path;
  if (is_in_cargo_folder(file, "fingerprint")) return !entry.is_tracked;
  return !entry.is_tracked &&
         (endings.contains(file.extension()) || std::any_of(file.begin(), file.end(), [](const fs::path& part) {
            return names.contains(part) || part.extension() == ".dist-info" ||
                   part.string().starts_with(".pnpm-workspace-state");
          }));
}

std::set<std::string> differing_code(const fs::path& first_root, const Manifest& first, const fs::path& second_root,
                                     const Manifest& second) {
  std::set<std::string> paths = differing_paths(first, second);
  std::erase_if(paths, [&](const std::string& path) {
    // An incremental build may still have the objects and programs of other commits.
    if ((is_object_or_archive(path) || is_cargo_output(path)) && !second.contains(path)) return true;
    // Two clones of a dependency have different indexes and logs. If the dependency has changed, its files show that.
    if (("/" + path).contains("/.git/")) return true;
    return is_bookkeeping(path, (first.contains(path) ? first : second).at(path)) ||
           is_equal_for_its_language(path, first_root, second_root);
  });
  return paths;
}

}  // namespace harness
