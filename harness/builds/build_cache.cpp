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
#include "harness/process/opened_files.h"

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

void remove_build(const Repository& repository, const std::string& key) {
  const std::string folder = repository.build_folder(key);
  std::error_code ignored;
  // Rename it first, so that an interruption can't leave a partial tree under the name of a complete one.
  fs::rename(folder, folder + ".removed", ignored);
  for (const char* part : {"copies", "source", "indices"}) {
    std::vector<fs::path> paths;
    for (const fs::directory_entry& entry : fs::directory_iterator(project_cache(repository) / part, ignored)) {
      const bool is_kept = entry.path() == claim_file(folder) || entry.path().extension() == ".traces";
      if (entry.path().filename().string().starts_with(key) && !is_kept) paths.push_back(entry.path());
    }
    for (const fs::path& path : paths) remove_tree(path);
  }
}

void prune_builds(const Repository& repository, const CacheLimit& limit) {
  std::vector<std::pair<fs::file_time_type, std::string>> builds;
  std::error_code ignored;
  for (const fs::directory_entry& entry : fs::directory_iterator(repository.build_folder(""), ignored)) {
    if (entry.path().extension() == ".files") builds.emplace_back(entry.last_write_time(ignored), entry.path().stem());
  }
  std::sort(builds.begin(), builds.end(), std::greater<>());
  std::uint64_t bytes = 0;
  std::size_t count = 0;
  for (const auto& [last_used, key] : builds) {
    const std::string folder = repository.build_folder(key);
    bytes += manifest_bytes(folder) * (fs::exists(repository.source_folder(key)) ? 2 : 1);
    if (++count <= limit.builds && bytes <= limit.bytes) continue;
    const int file = lock_build(folder);
    if (file < 0 && !(limit.includes_own && claim_build(folder))) continue;
    remove_build(repository, key);
    remove_tree(folder + ".traces");
    fs::remove(claim_file(folder), ignored);
    if (file >= 0) close(file);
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
