#include "harness/process/clocks/fair_clock/time_of_day.h"

#include <sys/time.h>

#include <cstdlib>
#include <ctime>

#include "harness/process/clocks/fair_clock/thread_time.h"

namespace fair_clock {

std::int64_t time_of_day_offset_ns;

namespace {

__attribute__((constructor)) void find_time_of_day_offset() {
  if (std::getenv(time_of_day_variable) == nullptr) return;
  timespec day, steady;
  kernel_clock(CLOCK_REALTIME, &day);
  kernel_clock(CLOCK_MONOTONIC, &steady);
  time_of_day_offset_ns = ns_of(day) - ns_of(steady);
}

}  // namespace
}  // namespace fair_clock

// V8 reads the time of day with gettimeofday(). Its second parameter has different types in different C libraries.
extern "C" __attribute__((visibility("default"))) int fair_clock_gettimeofday(timeval* time,
                                                                              void* zone) asm("gettimeofday");
extern "C" int fair_clock_gettimeofday(timeval* time, void* zone) {
  if (zone != nullptr) *static_cast<struct timezone*>(zone) = {};  // glibc doesn't fill it in either.
  if (time == nullptr) return 0;
  timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  *time = {.tv_sec = now.tv_sec, .tv_usec = now.tv_nsec / 1000};
  return 0;
}
