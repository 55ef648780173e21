// A lock for critical sections of a few instructions. Taking and releasing it costs one atomic read-modify-write,
// whereas std::mutex costs two, plus two function calls. A thread that has waited for a while yields its core, in case
// the lock's owner needs it.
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
        std::this_thread::sleep_for(std::chrono::microseconds{50});  // Yielding doesn't help a lower-priority owner.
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
