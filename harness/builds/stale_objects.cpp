#include "harness/builds/stale_objects.h"

#include <algorithm>

#include "harness/support/hash_text.h"
#include "harness/support/whole_file.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

bool tracks_own_dependencies(const fs::path& folder) {
  static const std::set<std::string> names = {".git", ".libs", "node_modules", "site-packages"};
  if (names.contains(folder.filename())) return true;  // libtool recreates .libs along with the .lo file.
  std::error_code ignored;
  // Cargo writes no CACHEDIR.TAG if its folder already existed.
  for (const char* indicator_file :
       {"CMakeCache.txt", "build.ninja", "CACHEDIR.TAG", ".rustc_info.json", "pyvenv.cfg"}) {
    if (fs::exists(folder / indicator_file, ignored)) return true;
  }
  // Check whether pip installed packages into this folder.
  return std::any_of(fs::directory_iterator(folder, ignored), fs::directory_iterator(),
                     [](const fs::directory_entry& entry) { return entry.path().extension() == ".dist-info"; });
}

// Looks for the dependency files of `gcc -MD` and automake.
bool has_depfile(const fs::path& object) {
  const fs::path folder = object.parent_path();
  const std::string name = object.filename(), stem = object.stem();
  return fs::exists(folder / (stem + ".d")) || fs::exists(folder / (name + ".d")) ||
         fs::exists(folder / ".deps" / (stem + ".Po")) || fs::exists(folder / ".deps" / (stem + ".Plo"));
}

}  // namespace

void remove_untraced_objects(const fs::path& root) {
  static const std::set<std::string> object_extensions = {".a", ".gch", ".lo", ".o", ".obj", ".pch", ".so"};
  std::error_code ignored;
  if (tracks_own_dependencies(root)) return;
  std::set<fs::path> stale;
  for (fs::recursive_directory_iterator at(root, fs::directory_options::skip_permission_denied, ignored), end;
       at != end; at.increment(ignored)) {
    if (at->is_symlink(ignored)) continue;
    if (at->is_directory(ignored)) {
      if (tracks_own_dependencies(at->path())) at.disable_recursion_pending();
    } else if (object_extensions.contains(at->path().extension()) && !has_depfile(at->path())) {
      stale.insert(at->path());
    }
  }
  for (const fs::path& object : stale) fs::remove(object, ignored);
}

std::string hash_make_rules(const std::set<std::string>& tracked, const std::vector<fs::path>& committed,
                            const fs::path& root) {
  static const std::set<std::string> endings = {".ac", ".am", ".mak", ".make", ".mk"};
  std::string all;
  for (const std::string& file : tracked) {
    const fs::path path = file;
    const std::string name = path.filename(), stem = path.stem();
    const bool is_rule = stem == "Makefile" || stem == "makefile" || stem == "GNUmakefile" || name == "configure" ||
                         endings.contains(path.extension());
    if (is_rule) all += file + '\0' + whole_file(root / path).value_or("") + '\0';
  }
  for (const fs::path& file : committed) all += file.string() + '\0' + whole_file(file).value_or("") + '\0';
  return hash_text(all);
}

}  // namespace harness
