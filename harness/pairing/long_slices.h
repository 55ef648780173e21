// Each switch between two processes makes the processor forget what it has learnt about their branches, which takes
// milliseconds to learn again. So the processes of a long pair ask the scheduler for long turns. That needs no
// privilege, and the clock for a shared core stays right, because a process still waits in the run queue.
#pragma once

#include <sys/syscall.h>
#include <unistd.h>

#include <cstdint>
#include <optional>

namespace harness {

// While this object lives, the processes that this thread starts get turns of so many seconds.
class LongSlices {
 public:
  explicit LongSlices(double seconds) {
    if (!original_) return;
    Attributes wanted = *original_;
    wanted.slice_ns = std::uint64_t(1e9 * seconds);
    is_set_ = syscall(SYS_sched_setattr, 0, &wanted, 0) == 0;
  }
  LongSlices(const LongSlices&) = delete;
  LongSlices& operator=(const LongSlices&) = delete;
  ~LongSlices() {
    if (!is_set_) return;
    Attributes usual = *original_;
    usual.slice_ns = 0;  // The kernel then chooses the length again.
    syscall(SYS_sched_setattr, 0, &usual, 0);
  }

  // Linux ignores the request before version 6.12, and a sandbox may refuse it.
  static bool are_available() {
    constexpr std::uint64_t probe_ns = 20'000'000;
    const LongSlices probe(1e-9 * double(probe_ns));
    return probe.is_set_ && attributes().value_or(Attributes()).slice_ns == probe_ns;
  }

 private:
  // This is the kernel's struct sched_attr, which older C libraries don't declare.
  struct Attributes {
    std::uint32_t size = sizeof(Attributes), policy = 0;
    std::uint64_t flags = 0;
    std::int32_t nice = 0;
    std::uint32_t priority = 0;
    std::uint64_t slice_ns = 0, deadline_ns = 0, period_ns = 0;
  };

  static std::optional<Attributes> attributes() {
    Attributes current;
    return syscall(SYS_sched_getattr, 0, &current, sizeof current, 0) == 0 ? std::optional(current) : std::nullopt;
  }

  const std::optional<Attributes> original_ = attributes();
  bool is_set_ = false;
};

}  // namespace harness
