#include "harness/support/temporary.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <map>
#include <mutex>
#include <random>

#include "harness/support/error.h"
#include "harness/support/hash_text.h"

namespace harness {
namespace {

namespace fs = std::filesystem;

fs::path temporary_root() {
  const char* const chosen = std::getenv("TMPDIR");
  return chosen != nullptr && *chosen != 0 ? chosen : "/tmp";
}

// A name ends with a checksum, so that a user's swarmperf-backup isn't taken for ours. It's short, because the paths of
// a suite's sockets include it.
constexpr std::string_view folder_prefix = "swarmperf-";
constexpr std::size_t random_digits = 5, checksum_digits = 4;

std::string folder_name_for(const std::string& digits) {
  return std::string(folder_prefix) + digits + hash_text(digits).substr(0, checksum_digits);
}

bool is_our_folder_name(const std::string& name) {
  return name.starts_with(folder_prefix) && name == folder_name_for(name.substr(folder_prefix.size(), random_digits));
}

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

[[noreturn]] void throw_cannot_create(const char* what) {
  const int reason = errno;
  const bool is_full = reason == ENOSPC || reason == EDQUOT;
  if (is_full) refuse_full_disk(fmt::format("cannot make a temporary {}", what));
  throw Error(is_full ? Exit::store : Exit::usage,
              fmt::format("cannot make a temporary {} in {}: {}; set TMPDIR to a folder that you can write to", what,
                          temporary_root().string(), std::strerror(reason)));
}

int open_folder(const std::string& path) { return open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC | O_NOFOLLOW); }

// Tools such as Go make the folders of their caches read-only.
void remove_folder(const fs::path& folder) {
  std::error_code failed, ignored;
  fs::remove_all(folder, failed);
  if (!failed) return;
  for (fs::recursive_directory_iterator at(folder, failed), end; !failed && at != end; at.increment(failed)) {
    if (fs::is_directory(at->symlink_status(ignored)))
      fs::permissions(at->path(), fs::perms::owner_all, fs::perm_options::add, ignored);
  }
  fs::remove_all(folder, ignored);
}

std::mutex temporary_folders_mutex;

// Maps each folder to its lock. The map is never destroyed, because static variables that were created before it may
// still own folders at exit.
std::map<std::string, int>& temporary_folder_locks() {
  static auto& held = *new std::map<std::string, int>;
  return held;
}

std::string temporary_folder() {
  static std::once_flag is_cleaned;  // Programs with the engine don't have the command's main().
  std::call_once(is_cleaned, remove_abandoned_folders);
  while (true) {
    const std::string digits = fmt::format("{:08x}", std::random_device()()).substr(0, random_digits);
    std::string path = temporary_root() / folder_name_for(digits);
    if (mkdir(path.c_str(), S_IRWXU) != 0) {
      if (errno == EEXIST) continue;
      throw_cannot_create("folder");
    }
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

// Files share a folder, so that they're removed with it if this process is killed.
std::string temporary_file() {
  static std::mutex mutex;
  static std::map<fs::path, TemporaryFolder> folder_in;
  const std::lock_guard lock(mutex);
  const std::string& folder = folder_in[temporary_root()].path;
  mkdir(folder.c_str(), S_IRWXU);  // A cleaner of /tmp may have removed it while it was empty.
  std::string path = folder + "/XXXXXX";
  const int fd = mkstemp(path.data());
  if (fd < 0) throw_cannot_create("file");
  close(fd);
  return path;
}

// A live process keeps its folders locked.
void remove_abandoned_folders() {
  std::error_code failed, ignored;
  for (fs::directory_iterator at(temporary_root(), failed), end; !failed && at != end; at.increment(failed)) {
    if (!is_our_folder_name(at->path().filename())) continue;
    const int fd = open_folder(at->path());
    if (fd < 0) continue;
    struct stat info = {};
    if (fstat(fd, &info) == 0 && info.st_uid == geteuid() && flock(fd, LOCK_EX | LOCK_NB) == 0) {
      // If TMPDIR is long, suites reach their folders through links (private_folders.cpp).
      const fs::path link = "/tmp" / at->path().filename();
      if (fs::read_symlink(link, ignored) == at->path()) fs::remove(link, ignored);
      remove_folder(at->path());
    }
    close(fd);
  }
}

void refuse_full_disk(const std::string& failed, const std::string& folder, const std::string& variable) {
  if (!is_disk_nearly_full(folder)) return;
  throw Error(Exit::store, failed + "; the disk of " + folder + " is full: free some space, or set " + variable +
                               " to another folder");
}

void refuse_full_disk(const std::string& failed) { refuse_full_disk(failed, temporary_root().string(), "TMPDIR"); }

TemporaryFolder::TemporaryFolder() : path(temporary_folder()) {}

TemporaryFolder::~TemporaryFolder() {
  remove_folder(path);
  const std::lock_guard lock(temporary_folders_mutex);
  if (const auto held = temporary_folder_locks().find(path); held != temporary_folder_locks().end()) {
    if (held->second >= 0) close(held->second);
    temporary_folder_locks().erase(held);
  }
}

}  // namespace harness
