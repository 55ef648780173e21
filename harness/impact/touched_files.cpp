#include "harness/impact/touched_files.h"

#include <filesystem>
#include <vector>

#include "harness/support/hash_text.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> entries_of(const Manifest& manifest, const std::string& folder) {
  const std::string prefix = folder.empty() ? "" : folder + "/";
  std::vector<std::string> entries;
  for (auto at = manifest.lower_bound(prefix); at != manifest.end() && at->first.starts_with(prefix); ++at) {
    if (at->first.find('/', prefix.size()) == std::string::npos) entries.push_back(at->first);
  }
  return entries;
}

// Python lists folders to find modules, and then only opens those that are imported.
bool is_importable(const fs::path& file) { return file.extension() == ".py" || file.extension() == ".pyc"; }

// A lock file has the ending of package.json or pnpm-workspace.yaml, and changes with every release.
bool is_lock_file(const fs::path& file) {
  const fs::path name = file.filename();
  return name == "package-lock.json" || name == "npm-shrinkwrap.json" || name == "pnpm-lock.yaml";
}

// In a short run, a benchmark that works through a folder only reads the first few files, so add the others, too.
void add_unread_siblings(const Footprint& footprint, const Manifest& manifest, const std::string& folder,
                         bool is_top_folder, std::set<std::string>& files) {
  const std::vector<std::string> entries = entries_of(manifest, folder);
  std::set<std::string> read_extensions;
  for (const std::string& file : entries) {
    if (footprint.read.contains(file) && !is_importable(file)) read_extensions.insert(fs::path(file).extension());
  }
  for (const std::string& file : entries) {
    // Tools list a project's top folder to find their settings, so only files with the same extension count there.
    const bool is_similar = is_top_folder ? read_extensions.contains(fs::path(file).extension()) && !is_lock_file(file)
                                          : !read_extensions.empty();
    if (is_similar && !is_importable(file)) files.insert(file);
  }
}

}  // namespace

std::set<std::string> touched_files(const Footprint& footprint, const Manifest& manifest, const std::string& start) {
  std::set<std::string> files;
  for (const std::set<std::string>* paths : {&footprint.read, &footprint.probed, &footprint.listed}) {
    for (const std::string& path : *paths) {
      if (manifest.contains(path)) files.insert(path);
    }
  }
  for (const std::string& folder : footprint.listed)
    add_unread_siblings(footprint, manifest, folder, folder.empty() || "/" + folder == start, files);
  return files;
}

std::set<std::string> names_in(const Manifest& manifest, const std::string& folder, const CommitStamps& stamps) {
  std::set<std::string> names;
  for (const std::string& path : entries_of(manifest, folder))
    names.insert(char(manifest.at(path).type) + stamps.without_version(path));
  return names;
}

std::string hash_of_all(const Manifest& manifest) {
  std::string all;
  for (const auto& [path, entry] : manifest) all += path + '\0' + entry.hash + '\0';
  return hash_text(all);
}

std::string target_in(const std::string& root, const std::string& path) {
  std::error_code ignored;
  return fs::canonical(root + "/" + path, ignored).lexically_relative(root);
}

}  // namespace harness
