#include "harness/process/machine/file_lock.h"

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>

#include "harness/process/starting/interrupt.h"

namespace harness {

FileLock::FileLock(const std::string& path, const std::string& others,
                   const std::function<void(const std::string&)>& say) {
  // First without O_CREAT: the kernel refuses that on another user's file in /tmp (fs.protected_regular).
  fd_ = open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
  if (fd_ < 0) fd_ = open(path.c_str(), O_RDONLY | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0666);
  const bool is_free = flock(fd_, LOCK_EX | LOCK_NB) == 0;
  if (!is_free && errno != EWOULDBLOCK) {
    say("note: cannot lock " + path + "; a second swarmperf could run at the same time");
  } else if (!is_free) {
    say("another swarmperf " + others + "; waiting for it");
    // By the kernel, which gives it to who waits also where the other one wants it back at once, for its next build.
    do throw_if_interrupted();
    while (flock(fd_, LOCK_EX) != 0);
  }
}

FileLock::~FileLock() {
  if (fd_ >= 0) close(fd_);
}

}  // namespace harness
