#include "harness/process/clocks/fair_clock/fast_clock.h"

#include <sys/resource.h>
#include <sys/times.h>

#include <cstdlib>

#include "harness/process/clocks/fair_clock/next.h"
#include "harness/process/clocks/fair_clock/thread_time.h"

namespace fair_clock {

std::int64_t fast_since_ns;

namespace {

clock_t (*original_clock)();
int (*original_getrusage)(int, rusage*);
clock_t (*original_times)(tms*);

// A benchmark calls these around its timed code, so a look-up in the first call would add to its time.
__attribute__((constructor)) void find_original_timers() {
  next(original_clock, "clock");
  next(original_getrusage, "getrusage");
  next(original_times, "times");
}

__attribute__((constructor)) void find_fast_clock_start() {
  const char* digit = std::getenv(fast_since_variable);
  for (; digit != nullptr && *digit >= '0' && *digit <= '9'; ++digit) fast_since_ns = 10 * fast_since_ns + *digit - '0';
}

std::int64_t current_speed() { return fast_since_ns == 0 ? 1 : fast_clock_speed; }

void apply_speed(timeval& time) {
  const std::int64_t microseconds = (time.tv_sec * 1'000'000 + time.tv_usec) * current_speed();
  time = {.tv_sec = microseconds / 1'000'000, .tv_usec = microseconds % 1'000'000};
}

}  // namespace

std::int64_t fast_clock_lead_ns() {
  timespec now;
  kernel_clock(CLOCK_MONOTONIC, &now);
  return (ns_of(now) - fast_since_ns) * (fast_clock_speed - 1);
}

int read_fast_clock(clockid_t clock, timespec* time) {
  if (const int result = kernel_clock(clock, time); result != 0) return result;
  // The CPU clocks of other threads and processes have negative numbers.
  const bool is_cpu_time = clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID || clock < 0;
  *time = time_of(is_cpu_time ? ns_of(*time) * fast_clock_speed : ns_of(*time) + fast_clock_lead_ns());
  return 0;
}

}  // namespace fair_clock

// The C library answers these without calling the clock_gettime() that we replace.
#pragma GCC visibility push(default)

extern "C" clock_t fair_clock_clock() asm("clock");
extern "C" clock_t fair_clock_clock() {
  return fair_clock::next(fair_clock::original_clock, "clock")() * fair_clock::current_speed();
}

extern "C" int fair_clock_getrusage(int who, rusage* usage) asm("getrusage");
extern "C" int fair_clock_getrusage(int who, rusage* usage) {
  if (const int result = fair_clock::next(fair_clock::original_getrusage, "getrusage")(who, usage); result != 0)
    return result;
  fair_clock::apply_speed(usage->ru_utime);
  fair_clock::apply_speed(usage->ru_stime);
  return 0;
}

extern "C" clock_t fair_clock_times(tms* used) asm("times");
extern "C" clock_t fair_clock_times(tms* used) {
  const clock_t ticks = fair_clock::next(fair_clock::original_times, "times")(used);
  if (used != nullptr) {
    for (clock_t* part : {&used->tms_utime, &used->tms_stime, &used->tms_cutime, &used->tms_cstime})
      *part *= fair_clock::current_speed();
  }
  return ticks * fair_clock::current_speed();
}
