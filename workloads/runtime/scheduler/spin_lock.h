// A lock for sections of a few instructions. Taking and releasing it costs one atomic read-modify-write, where
// std::mutex costs two, and two calls. A thread that waits for long gives up its core, in case the owner needs it.
#pragma once

#include <atomic>
#include <chrono>
#include <thread>

namespace workloads::swarm {

// It works with std::lock_guard.
class SpinLock {
 public:
  // Waits until the lock is free, and takes it.
  void lock() {
    if (is_locked_.exchange(true, std::memory_order_acquire)) wait_and_lock();
  }
  // Releases the lock.
  void unlock() { is_locked_.store(false, std::memory_order_release); }

 private:
  [[gnu::noinline]] void wait_and_lock() {
    constexpr int spins = 64, yields = 16;
    for (int attempt = 0;
         is_locked_.load(std::memory_order_relaxed) || is_locked_.exchange(true, std::memory_order_acquire);) {
      if (attempt == spins + yields) {
        std::this_thread::sleep_for(
            std::chrono::microseconds{50});  // Yielding doesn't help an owner of lower priority.
      } else if (++attempt > spins) {
        std::this_thread::yield();
      } else {
#ifdef __x86_64__
        __builtin_ia32_pause();
#endif
      }
    }
  }

  std::atomic<bool> is_locked_{false};
};

}  // namespace workloads::swarm
