// Two processes only share their noise if they change places more often than the core's speed changes, but the kernel
// lets each run for milliseconds. A thread that keeps waking up on their core makes the scheduler choose again each
// time. That needs no privilege, and if a scheduler ignores it, pairs are only noisier.
#pragma once

#include <thread>

namespace harness {

// Processes on the core change places every quarter of a millisecond while this object lives.
class ShortSlices {
 public:
  explicit ShortSlices(int core);

 private:
  std::jthread sleeper_;
};

}  // namespace harness
