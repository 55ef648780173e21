// An alert channel that runs a command for each record.
#include <signal.h>
#include <spawn.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <thread>

#include "workloads/runtime/monitor/alerts/channels.h"

namespace workloads::swarm {
namespace {

using Clock = std::chrono::steady_clock;
using namespace std::chrono_literals;

class Command : public Channel {
 public:
  Command(std::string command, std::chrono::milliseconds timeout) : command_(std::move(command)), timeout_(timeout) {}

  bool send(const std::string& record) override {
    // The input is an in-memory file rather than a pipe, so that a command that doesn't read it can't block the sender.
    const int input = memfd_create("alert", MFD_CLOEXEC);
    if (input < 0) return false;
    const std::string line = record + "\n";
    const bool written =
        write(input, line.data(), line.size()) == ssize_t(line.size()) && lseek(input, 0, SEEK_SET) == 0;
    const pid_t process = written ? start(input) : -1;
    close(input);
    return process > 0 && wait_for_success(process);
  }

 private:
  // Starts the command in its own process group, so that a timeout kills its children, too.
  pid_t start(int input) const {
    posix_spawn_file_actions_t file_actions;
    posix_spawnattr_t attributes;
    posix_spawn_file_actions_init(&file_actions);
    posix_spawn_file_actions_adddup2(&file_actions, input, STDIN_FILENO);
    posix_spawnattr_init(&attributes);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETPGROUP);
    const char* const arguments[] = {"sh", "-c", command_.c_str(), nullptr};
    pid_t process = -1;
    if (posix_spawn(&process, "/bin/sh", &file_actions, &attributes, const_cast<char* const*>(arguments), environ) != 0)
      process = -1;
    posix_spawnattr_destroy(&attributes);
    posix_spawn_file_actions_destroy(&file_actions);
    return process;
  }

  bool wait_for_success(pid_t process) const {
    int status = 0;
    for (const Clock::time_point deadline = Clock::now() + timeout_; waitpid(process, &status, WNOHANG) == 0;) {
      if (Clock::now() > deadline) kill(-process, SIGKILL);
      std::this_thread::sleep_for(5ms);
    }
    return WIFEXITED(status) && WEXITSTATUS(status) == 0;
  }

  const std::string command_;
  const std::chrono::milliseconds timeout_;
};

}  // namespace

std::unique_ptr<Channel> command_channel(const std::string& command, std::chrono::milliseconds timeout) {
  return std::make_unique<Command>(command, timeout);
}

}  // namespace workloads::swarm
