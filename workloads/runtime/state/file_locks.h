// Named locks that keep two processes from using the same part of a database. The kernel releases them when their
// process ends, for whatever reason. They're byte-range locks in an empty file next to the database, because closing
// any descriptor of the database itself would release SQLite's locks.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdint>
#include <cstring>
#include <filesystem>
#include <limits>
#include <string>
#include <string_view>
#include <system_error>

namespace workloads::swarm {

// This class isn't thread-safe. The destructor releases all locks.
class FileLocks {
 public:
  // A killed process keeps its locks until the kernel has freed its memory, so callers retry this many times.
  static constexpr int retries = 10;
  static constexpr std::chrono::milliseconds retry_pause{50};

  // `database` is the name that SQLite gets: a path, or a URI that begins with "file:".
  explicit FileLocks(const std::string& database) {
    const bool is_uri = database.starts_with("file:");
    const std::string name = is_uri ? database.substr(5, database.find('?') - 5) : database;
    if (name.empty() || name == ":memory:" || (is_uri && database.find("mode=memory") != std::string::npos)) return;
    std::error_code error;
    database_ = std::filesystem::absolute(name, error).string();  // The working directory may change later.
    if (error) database_ = name;
  }
  ~FileLocks() {
    if (file_ >= 0) close(file_);
  }
  FileLocks(const FileLocks&) = delete;
  FileLocks& operator=(const FileLocks&) = delete;

  enum class Result { locked, in_use, failed };
  // Never waits. After Result::failed, problem() returns the reason.
  Result try_lock(std::string_view name) {
    if (database_.empty()) return Result::locked;
    if (file_ < 0) {
      std::error_code error;
      // Symlinks share one lock file.
      const std::filesystem::path target = std::filesystem::canonical(database_, error);
      path_ = (error ? database_ : target.string()) + "-locks";
      file_ = open(path_.c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0666);
    }
    if (file_ >= 0 && set(name, F_WRLCK)) return Result::locked;
    if (file_ >= 0 && (errno == EAGAIN || errno == EACCES)) return Result::in_use;
    const std::string reason = std::strerror(errno);
    problem_ = path_ + " can't be locked: " + reason;
    return Result::failed;
  }
  void unlock(std::string_view name) {
    if (file_ >= 0) set(name, F_UNLCK);
  }
  const std::string& problem() const { return problem_; }

 private:
  bool set(std::string_view name, short type) const {
    std::uint64_t hash = 0xcbf29ce484222325;  // FNV-1a gives the same offset in every program.
    for (const char c : name) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3;
    struct flock range = {};
    range.l_type = type;
    range.l_whence = SEEK_SET;
    range.l_start = off_t(hash % std::uint64_t(std::numeric_limits<off_t>::max()));
    range.l_len = 1;
    // Some sandboxes only have classic POSIX locks, which belong to the whole process.
    return fcntl(file_, F_OFD_SETLK, &range) == 0 || (errno == EINVAL && fcntl(file_, F_SETLK, &range) == 0);
  }

  std::string database_;  // Empty for an in-memory database, which no other process can open.
  std::string path_, problem_;
  int file_ = -1;
};

}  // namespace workloads::swarm
