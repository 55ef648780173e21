#include "harness/builds/build_cache.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <map>
#include <mutex>
#include <utility>
#include <vector>

#include "harness/builds/builder.h"
#include "harness/builds/manifest.h"
#include "harness/builds/sealed_tree.h"
#include "harness/git/cache_lease.h"
#include "harness/process/tracing/opened_files.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

fs::path project_cache(const Repository& repository) { return fs::path(repository.lock_file()).parent_path(); }

std::string claim_file(const std::string& folder) { return folder + ".lock"; }

// Returns the descriptor that holds the lock, or -1 if somebody else holds it.
int lock_build(const std::string& folder) {
  for (;;) {
    const int file = open(claim_file(folder).c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666);
    if (file < 0) throw fs::filesystem_error("can't lock", folder, std::error_code(errno, std::generic_category()));
    const bool is_taken = flock(file, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
    // The last holder may have pruned the build, and this file with it.
    if (struct stat info = {}; !is_taken && (fstat(file, &info) != 0 || info.st_nlink > 0)) return file;
    close(file);
    if (is_taken) return -1;
  }
}

}  // namespace

std::string cache_folder() {
  const auto env_value = [](const char* name) { return std::string(std::getenv(name) ? std::getenv(name) : ""); };
  if (!env_value("SWARMPERF_CACHE").empty()) return fs::absolute(env_value("SWARMPERF_CACHE")).string();
  if (!env_value("XDG_CACHE_HOME").empty()) return env_value("XDG_CACHE_HOME") + "/swarmperf";
  if (!env_value("HOME").empty()) return env_value("HOME") + "/.cache/swarmperf";
  throw Error(Exit::usage, "no folder for builds: HOME is not set; set SWARMPERF_CACHE to a folder");
}

Repository repository_here(const std::string& store) {
  const std::string project = find_project(".");
  return {project.empty() ? "." : project, cache_folder(), store};
}

bool claim_build(const std::string& folder) {
  static std::mutex mutex;
  static std::map<std::string, int> claimed;  // The files stay open, so that the locks last.
  const std::lock_guard lock(mutex);
  if (!claimed.contains(folder)) {
    const int file = lock_build(folder);
    if (file < 0) return false;
    claimed[folder] = file;
  }
  utimensat(AT_FDCWD, manifest_file(folder).c_str(), nullptr, 0);
  return true;
}

namespace {

void remove_version(const fs::path& project, const std::string& key) {
  const std::string folder = project / "copies" / key;
  std::error_code ignored;
  // Rename it first, so that an interruption can't leave a partial tree under the name of a complete one.
  fs::rename(folder, folder + ".removed", ignored);
  for (const char* part : {"copies", "source", "indices"}) {
    std::vector<fs::path> paths;
    for (const fs::directory_entry& entry : fs::directory_iterator(project / part, ignored)) {
      const bool is_kept = entry.path() == claim_file(folder) || entry.path().extension() == ".traces";
      if (entry.path().filename().string().starts_with(key) && !is_kept) paths.push_back(entry.path());
    }
    for (const fs::path& path : paths) remove_tree(path);
  }
}

// A kept version, or the folder of a checkout that has none.
struct CacheEntry {
  fs::file_time_type last_used;
  fs::path project;
  std::string key = {};
  std::uint64_t bytes = 0;
};

std::vector<fs::path> manifests_in(const fs::path& folder) {
  std::vector<fs::path> manifests;
  std::error_code ignored;
  for (const fs::directory_entry& entry : fs::directory_iterator(folder, ignored)) {
    if (entry.path().extension() == ".files") manifests.push_back(entry.path());
  }
  return manifests;
}

// The folders in which a checkout's versions are built stay as long as the newest version does, so they count for it.
void add_entries(const fs::path& project, std::vector<CacheEntry>& all) {
  std::error_code ignored;
  std::map<std::string, CacheEntry> own;
  for (const fs::path& manifest : manifests_in(project / "copies")) {
    const std::string key = manifest.stem();
    const int copies = fs::exists(project / "source" / key, ignored) ? 2 : 1;
    own[key] = {fs::last_write_time(manifest, ignored), project, key,
                std::uint64_t(copies) * manifest_bytes(project / "copies" / key)};
  }
  if (own.empty()) own[""] = {fs::last_write_time(project, ignored), project};
  CacheEntry& newest =
      std::ranges::max_element(own, {}, [](const auto& entry) { return entry.second.last_used; })->second;
  for (const fs::path& manifest : manifests_in(project / "source")) {
    if (!own.contains(manifest.stem())) newest.bytes += manifest_bytes(project / "source" / manifest.stem());
  }
  for (auto& [key, entry] : own) all.push_back(std::move(entry));
}

// The user may keep other things in the cache's folder, so only folders with our name and our files count.
bool is_project_cache(const fs::path& folder) {
  const std::string name = folder.stem();
  std::error_code ignored;
  return name.size() == 16 && name.find_first_not_of("0123456789abcdef") == std::string::npos &&
         !fs::is_symlink(folder, ignored) &&
         (folder.extension() == ".removed" ||
          (!folder.has_extension() && fs::exists(folder / "repository/objects", ignored)));
}

void remove_if_unused(const fs::path& project) {
  const fs::path removed = fs::path(project).replace_extension(".removed");
  if_not_leased(project, [&] {
    std::error_code ignored;
    if (project != removed && !manifests_in(project / "copies").empty()) return;
    fs::rename(project, removed, ignored);  // Nobody finds half of it then, even after a kill.
    try {
      remove_tree(removed);
    } catch (const fs::filesystem_error&) {
      return;  // Another user's files mustn't fail this build.
    }
  });
}

void evict(const CacheEntry& entry, const CacheLimit& limit) {
  if (entry.key.empty()) return;
  const std::string folder = entry.project / "copies" / entry.key;
  const int file = lock_build(folder);
  if (file < 0 && !(limit.includes_own && claim_build(folder))) return;
  remove_version(entry.project, entry.key);
  remove_tree(folder + ".traces");
  std::error_code ignored;
  fs::remove(claim_file(folder), ignored);
  if (file >= 0) close(file);
}

}  // namespace

void remove_build(const Repository& repository, const std::string& key) {
  remove_version(project_cache(repository), key);
}

void prune_builds(const Repository& repository, const CacheLimit& limit) {
  const fs::path own = project_cache(repository);
  std::vector<CacheEntry> entries;
  add_entries(own, entries);
  std::error_code ignored;
  for (const fs::path& other : fs::directory_iterator(own.parent_path(), ignored)) {
    if (!limit.covers_all_checkouts || other == own || !is_project_cache(other)) continue;
    other.has_extension() ? remove_if_unused(other) : add_entries(other, entries);
  }
  std::ranges::sort(entries, std::greater<>(), &CacheEntry::last_used);
  std::uint64_t bytes = 0;
  std::size_t count = 0;
  for (const CacheEntry& entry : entries) {
    bytes += entry.bytes;
    if (++count <= limit.builds && bytes <= limit.bytes) continue;
    try {
      evict(entry, limit);
    } catch (const fs::filesystem_error&) {
      if (entry.project == own)
        throw;  // Another checkout's folder may be another user's, or may just have been removed.
    }
    if (entry.project != own) remove_if_unused(entry.project);
  }
}

bool needs_separate_folders(const Repository& repository) {
  return fs::exists(project_cache(repository) / "separate-folders") || !can_trace_files();
}

void remember_separate_folders(const Repository& repository) {
  std::ofstream(project_cache(repository) / "separate-folders")
      << "Benchmarks of this project use paths into the build folder, so each version is built in its own.\n";
}

bool needs_all_trials_first(const Repository& repository) {
  return fs::exists(project_cache(repository) / "all-trials-first");
}

void remember_all_trials_first(const Repository& repository) {
  std::ofstream(project_cache(repository) / "all-trials-first")
      << "Some benchmarks of this project import an installed copy of it, so all are traced before they're measured.\n";
}

}  // namespace harness
