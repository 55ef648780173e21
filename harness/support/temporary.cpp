#include "harness/support/temporary.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <map>
#include <mutex>

#include "harness/support/error.h"

namespace harness {
namespace {

std::string temporary_path_template() { return (std::filesystem::temp_directory_path() / "swarmperf-XXXXXX").string(); }

// A program that failed has often removed the file that didn't fit, so a disk with less free space than this counts as
// full.
constexpr std::uint64_t min_free_bytes = 16 << 20;

bool is_disk_nearly_full(const std::string& folder) {
  struct statvfs disk = {};
  if (statvfs(folder.c_str(), &disk) != 0) return false;
  const std::uint64_t blocks = geteuid() == 0 ? disk.f_bfree : disk.f_bavail;
  return blocks * disk.f_frsize < std::min<std::uint64_t>(min_free_bytes, disk.f_blocks * disk.f_frsize / 50 + 1) ||
         (disk.f_files > 0 && disk.f_ffree == 0);
}

[[noreturn]] void throw_cannot_create(const char* what, const std::string& path) {
  refuse_full_disk(std::string("cannot make a temporary ") + what);
  throw Error(Exit::internal,
              std::string("cannot make a temporary ") + what + " in " + path + "; set TMPDIR to a folder with room");
}

int open_folder(const std::string& path) { return open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC | O_NOFOLLOW); }

// Removes the empty folders of processes that were killed. A live process keeps its folders locked.
void remove_abandoned(const std::filesystem::path& folder) {
  const std::string folder_prefix = "swarmperf-";
  std::error_code ignored;
  for (std::filesystem::directory_iterator at(folder, ignored), end; !ignored && at != end; at.increment(ignored)) {
    const std::string name = at->path().filename();
    if (!name.starts_with(folder_prefix) || name.size() != folder_prefix.size() + 6) continue;
    const int fd = open_folder(at->path());
    if (fd < 0) continue;
    if (flock(fd, LOCK_EX | LOCK_NB) == 0) rmdir(at->path().c_str());  // fails unless it's empty
    close(fd);
  }
}

std::mutex temporary_folders_mutex;

void remove_abandoned_once() {
  static std::filesystem::path cleaned_folder;
  const std::lock_guard lock(temporary_folders_mutex);
  std::error_code ignored;
  const std::filesystem::path folder = std::filesystem::temp_directory_path(ignored);
  if (folder != cleaned_folder) remove_abandoned(folder);
  cleaned_folder = folder;
}

// Maps each folder to its lock. The map is never destroyed, because static variables that were created before it may
// still own folders at exit.
std::map<std::string, int>& temporary_folder_locks() {
  static auto& held = *new std::map<std::string, int>;
  return held;
}

std::string temporary_folder() {
  remove_abandoned_once();
  while (true) {
    std::string path = temporary_path_template();
    if (mkdtemp(path.data()) == nullptr) throw_cannot_create("folder", path);
    const int fd = open_folder(path);
    if (fd < 0 && errno == ENOENT) continue;  // another process removed it before it was opened
    struct stat info = {};
    if (fd >= 0 && flock(fd, LOCK_SH) == 0 && fstat(fd, &info) == 0 && info.st_nlink == 0) {
      close(fd);  // another process removed it before it was locked
      continue;
    }
    const std::lock_guard lock(temporary_folders_mutex);
    temporary_folder_locks()[path] = fd;
    return path;
  }
}

}  // namespace

std::string temporary_file() {
  std::string path = temporary_path_template();
  const int fd = mkstemp(path.data());
  if (fd < 0) throw_cannot_create("file", path);
  close(fd);
  return path;
}

void refuse_full_disk(const std::string& failed, const std::string& folder, const std::string& variable) {
  if (!is_disk_nearly_full(folder)) return;
  throw Error(Exit::store, failed + "; the disk of " + folder + " is full: free some space, or set " + variable +
                               " to another folder");
}

void refuse_full_disk(const std::string& failed) {
  std::error_code ignored;
  refuse_full_disk(failed, std::filesystem::temp_directory_path(ignored).string(), "TMPDIR");
}

TemporaryFolder::TemporaryFolder() : path(temporary_folder()) {}

TemporaryFolder::~TemporaryFolder() {
  std::error_code ignored;
  std::filesystem::remove_all(path, ignored);
  const std::lock_guard lock(temporary_folders_mutex);
  if (const auto held = temporary_folder_locks().find(path); held != temporary_folder_locks().end()) {
    if (held->second >= 0) close(held->second);
    temporary_folder_locks().erase(held);
  }
}

}  // namespace harness
