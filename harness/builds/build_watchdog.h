// If we're killed, the shell of a build command is killed too, but its children would go on writing into the folder
// that the next job builds in. So a watchdog waits on a pipe, which the kernel closes when we end.
#pragma once

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <string>

namespace harness {

class BuildWatchdog {
 public:
  BuildWatchdog() { [[maybe_unused]] const int failed = pipe2(pipe_, O_CLOEXEC); }
  BuildWatchdog(const BuildWatchdog&) = delete;
  BuildWatchdog& operator=(const BuildWatchdog&) = delete;
  ~BuildWatchdog() {
    for (const int end : pipe_) close(end);
  }

  // Returns the line of shell code that starts it. The outer subshell hides it from a `wait` in the build command.
  // The pipe is opened before the build begins, because that fails once swarmperf has been killed.
  std::string start() const {
    return fmt::format("( {{ read -r line; kill -KILL 0; }} <&9 & ) > /dev/null 2>&1 9< /proc/{}/fd/{}\n", getpid(),
                       pipe_[0]);
  }

 private:
  int pipe_[2] = {-1, -1};
};

}  // namespace harness
