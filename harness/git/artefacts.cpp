#include "harness/git/artefacts.h"

#include <glob.h>

#include "harness/git/detached_copy.h"

namespace harness {

namespace fs = std::filesystem;

bool lies_in(const fs::path& folder, const fs::path& path) {
  const fs::path way = path.lexically_relative(folder);
  return !way.empty() && *way.begin() != "..";
}

std::set<fs::path> named_by(const std::vector<std::string>& patterns, const Place& place) {
  std::set<fs::path> paths;
  for (const std::string& pattern : patterns) {
    glob_t found = {};
    if (glob((place.folder / pattern).c_str(), 0, nullptr, &found) == 0) {
      for (std::size_t i = 0; i < found.gl_pathc; ++i) {
        const fs::path path = fs::path(found.gl_pathv[i]).lexically_normal();
        if (lies_in(place.root, path)) paths.insert(path);
      }
    }
    globfree(&found);
  }
  return paths;
}

void remove_files(const std::vector<std::string>& patterns, const Place& place) {
  for (const fs::path& path : named_by(patterns, place)) {
    if (fs::is_directory(path)) continue;
    std::error_code none;
    const fs::path end = fs::weakly_canonical(path, none);
    if (end != path && lies_in(place.root, end)) fs::remove(end, none);
    fs::remove(path);
  }
}

void copy_artefacts(const std::vector<std::string>& patterns, const Place& place, const fs::path& root) {
  fs::path copied;  // the last one, with all that is in it
  for (const fs::path& path : named_by(patterns, place)) {
    if (lies_in(copied, path)) continue;
    const fs::path to = root / path.lexically_relative(place.root);
    fs::create_directories(to.parent_path());
    copy_detached(path, to, place.root);
    copied = path;
  }
}

}  // namespace harness
