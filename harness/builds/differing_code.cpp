#include "harness/builds/differing_code.h"

#include <algorithm>

#include "harness/process/language.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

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

bool is_intermediate_output(const std::string& path, const ManifestEntry& entry) {
  static const std::set<std::string> endings = {".a", ".d", ".gch", ".log", ".o", ".pch", ".rlib", ".rmeta"};
  static const std::set<std::string> names = {".fingerprint", ".gradle",       ".modules.yaml", ".ninja_deps",
                                              ".ninja_log",   "CMakeFiles",    "__pycache__",   ".rustc_info.json",
                                              "incremental",  "meson-info",    "meson-logs",    "meson-private",
                                              "maven-status", "maven-archiver"};
  if (entry.type == ManifestEntry::Type::folder) return true;
  const fs::path file = path;
  return !entry.is_tracked &&
         (endings.contains(file.extension()) || std::any_of(file.begin(), file.end(), [](const fs::path& part) {
            return names.contains(part) || part.extension() == ".dist-info";
          }));
}

std::set<std::string> differing_code(const fs::path& first_root, const Manifest& first, const fs::path& second_root,
                                     const Manifest& second) {
  std::set<std::string> paths = differing_paths(first, second);
  std::erase_if(paths, [&](const std::string& path) {
    return is_intermediate_output(path, (first.contains(path) ? first : second).at(path)) ||
           is_equal_for_its_language(path, first_root, second_root);
  });
  return paths;
}

}  // namespace harness
