#include "workloads/runtime/agents/hang_detector.h"

#include <time.h>

#include <fstream>
#include <string>

namespace workloads::agents {

ThreadState state_of(pthread_t thread) {
  ThreadState state;
  clockid_t clock{};
  timespec time{};
  if (pthread_getcpuclockid(thread, &clock) != 0 || clock_gettime(clock, &time) != 0) return state;
  state.processor_ns = std::uint64_t(time.tv_sec) * 1'000'000'000 + std::uint64_t(time.tv_nsec);
  // The ID of a thread's CPU clock encodes its kernel thread ID; see CPUCLOCK_PID in linux/posix-timers.h.
  std::ifstream file("/proc/self/task/" + std::to_string(~(clock >> 3)) + "/stat");
  std::string line;
  std::getline(file, line);
  const std::size_t name_end = line.rfind(") ");  // The state follows the name; see proc(5).
  state.sleeps = name_end != std::string::npos && (line[name_end + 2] == 'S' || line[name_end + 2] == 'D');
  return state;
}

std::uint64_t HangDetector::look(std::uint64_t turn, std::uint64_t now_ns, ThreadState thread) {
  if (turn != turn_) {
    turn_ = turn;
    lasts_ns_ = 0;
  } else {
    lasts_ns_ += thread.sleeps ? now_ns - seen_ns_ : thread.processor_ns - thread_.processor_ns;
  }
  seen_ns_ = now_ns;
  thread_ = thread;
  return lasts_ns_;
}

}  // namespace workloads::agents
