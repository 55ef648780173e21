// Keeps each thread's own time, which lags behind the kernel's by as long as the thread has waited for a processor.
//
// Linux counts this wait for each thread, in the second field of /proc/thread-self/schedstat (see the kernel's
// Documentation/scheduler/sched-stats.rst). Reading it takes microseconds, so it's only read if the thread may have
// waited.
//
// A busy thread has its own time. A thread that has slept adopts its process's time, which is the time of the thread
// that has waited longest. So a deadline that one thread sets and another waits for is accurate to within a few
// milliseconds.
#pragma once

#include <cstdint>
#include <ctime>

namespace fair_clock {

constexpr std::int64_t second_ns = 1'000'000'000;
inline std::int64_t ns_of(const timespec& time) { return time.tv_sec * second_ns + time.tv_nsec; }
inline timespec time_of(std::int64_t ns) { return {.tv_sec = ns / second_ns, .tv_nsec = ns % second_ns}; }

// The C library's own clock_gettime(), which costs no system call.
int kernel_clock(clockid_t clock, timespec* time);

// Returns whether this kernel clock never goes backwards, so that programs use it for measuring and waiting.
inline bool is_steady(clockid_t clock) {
  return clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_RAW || clock == CLOCK_MONOTONIC_COARSE ||
         clock == CLOCK_BOOTTIME;
}

// Converts `kernel_ns`, a reading of a steady clock, to the calling thread's own time.
std::int64_t own_time_ns(clockid_t clock, std::int64_t kernel_ns);

// Returns the calling thread's current lag behind the kernel's clock.
std::int64_t behind_ns();

// Sets the time of all threads forward. Only the main thread may call it.
void set_forward(std::int64_t ns);

}  // namespace fair_clock
