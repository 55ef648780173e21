// Two processes only share their noise if they change places more often than the core's speed changes, but the kernel
// lets each run for milliseconds. A thread that keeps waking up on their core makes the scheduler choose again each
// time. That needs no privilege, and if a scheduler ignores it, pairs are only noisier.
#pragma once

#include <sched.h>
#include <sys/prctl.h>

#include <chrono>
#include <thread>

namespace harness {

// Processes on the core change places every quarter of a millisecond while this object lives.
class ShortSlices {
 public:
  explicit ShortSlices(int core);

 private:
  std::jthread sleeper_;
};

inline ShortSlices::ShortSlices(int core)
    : sleeper_([core](const std::stop_token& stop) {
        constexpr std::chrono::microseconds slice(250);
        cpu_set_t cores;
        CPU_ZERO(&cores);
        CPU_SET(std::size_t(core), &cores);
        if (sched_setaffinity(0, sizeof cores, &cores) != 0) return;
        prctl(PR_SET_TIMERSLACK, 1);
        while (!stop.stop_requested()) std::this_thread::sleep_for(slice);
      }) {}

}  // namespace harness
