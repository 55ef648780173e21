// One process at a time: whoever holds the lock on a file keeps the others waiting. The kernel takes it from a process
// that ends, however it ends.
#pragma once

#include <functional>
#include <string>

namespace harness {

class FileLock {
 public:
  // Waits until nobody else holds it. `say` is told once when it has to wait, with what `others` do; and where the file
  // cannot be opened, which locks nothing. Throws Error when interrupted.
  FileLock(const std::string& path, const std::string& others, const std::function<void(const std::string&)>& say);
  virtual ~FileLock();
  FileLock(const FileLock&) = delete;
  FileLock& operator=(const FileLock&) = delete;

 protected:
  FileLock() = default;  // for a lock of another kind

 private:
  int fd_ = -1;
};

}  // namespace harness
