// Detects, without a system call, whether a thread has been preempted since the last check.
//
// Restartable sequences (the kernel's include/uapi/linux/rseq.h) let a thread register a critical section in the field
// rseq_cs. The kernel clears the field when it preempts the thread outside that section. This file registers a section
// that is never executed, so the thread hasn't been preempted if the field is still set. It needs glibc 2.35 or later.
#pragma once

#include <cstddef>
#include <cstdint>

extern "C" {
// NOLINTBEGIN(bugprone-reserved-identifier): glibc chose these names.
extern const std::ptrdiff_t __rseq_offset __attribute__((weak));
extern const unsigned int __rseq_size __attribute__((weak));
// NOLINTEND(bugprone-reserved-identifier)
}

namespace fair_clock {

// The struct rseq_cs of that section. Only its address is used.
extern "C" const char fair_clock_nowhere[] __attribute__((visibility("hidden")));

inline bool can_tell_preemption() { return &__rseq_size != nullptr && __rseq_size != 0; }

inline volatile std::uint64_t& named_section() {
  constexpr std::ptrdiff_t field = 8;  // the offset of rseq_cs in struct rseq
  return *reinterpret_cast<volatile std::uint64_t*>(static_cast<char*>(__builtin_thread_pointer()) + __rseq_offset +
                                                    field);
}

inline bool ran_without_break() { return named_section() == reinterpret_cast<std::uint64_t>(fair_clock_nowhere); }
inline void watch_for_break() { named_section() = reinterpret_cast<std::uint64_t>(fair_clock_nowhere); }

}  // namespace fair_clock
