// Detects agents that block their worker. It counts CPU time and time in blocking calls, not wall time, so that a busy
// machine doesn't make an agent look hung.
#pragma once

#include <pthread.h>

#include <cstdint>

namespace workloads::agents {

// A snapshot of a thread.
struct ThreadState {
  std::uint64_t processor_ns = 0;  // The CPU time that it has used.
  bool sleeps = false;             // Whether it's in a blocking call.
};
ThreadState state_of(pthread_t thread);

// Samples one worker periodically.
class HangDetector {
 public:
  // Returns how long the turn has lasted since it was first sampled. `turn` must be unique to that turn.
  std::uint64_t look(std::uint64_t turn, std::uint64_t now_ns, ThreadState thread);

 private:
  std::uint64_t turn_ = 0, seen_ns_ = 0, lasts_ns_ = 0;
  ThreadState thread_;
};

}  // namespace workloads::agents
