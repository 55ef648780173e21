#include "harness/git/cache_lease.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <map>
#include <mutex>

namespace harness {
namespace {

int open_folder(const std::string& folder) { return open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC); }

bool is_still_at(int descriptor, const std::string& folder) {
  struct stat opened = {}, named = {};
  return fstat(descriptor, &opened) == 0 && stat(folder.c_str(), &named) == 0 && opened.st_ino == named.st_ino;
}

}  // namespace

void lease_cache_folder(const std::string& folder) {
  static std::mutex mutex;
  static std::map<std::string, int> leased;  // The folders stay open, so that the locks last.
  const std::lock_guard lock(mutex);
  // Another process may remove the folder while this one waits for its lock.
  while (!leased.contains(folder) || !is_still_at(leased[folder], folder)) {
    if (auto stale = leased.extract(folder)) close(stale.mapped());
    std::error_code error;
    std::filesystem::create_directories(folder, error);
    const int descriptor = open_folder(folder);
    if (descriptor < 0) return;  // The caller reports a folder that it can't use.
    flock(descriptor, LOCK_SH);
    leased[folder] = descriptor;
  }
}

bool if_not_leased(const std::string& folder, const std::function<void()>& work) {
  const int descriptor = open_folder(folder);
  if (descriptor < 0) return false;
  const bool is_free = flock(descriptor, LOCK_EX | LOCK_NB) == 0;
  if (is_free) work();
  close(descriptor);
  return is_free;
}

}  // namespace harness
