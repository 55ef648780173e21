// Replaces clock_gettime(). Steady clocks stop while a thread waits for its processor, so two programs that share a
// core each measure what they would measure alone. Sleeping and reading files count as usual, and the time of day is
// unchanged unless time_of_day.h applies.
#include <ctime>

#include "harness/process/clocks/fair_clock/clock_readings.h"
#include "harness/process/clocks/fair_clock/fast_clock.h"
#include "harness/process/clocks/fair_clock/thread_time.h"
#include "harness/process/clocks/fair_clock/time_of_day.h"
#include "harness/process/clocks/fair_clock/warm_up_jump.h"

extern "C" __attribute__((visibility("default"))) int clock_gettime(clockid_t clock, timespec* time) noexcept {
  if (fair_clock::fast_since_ns != 0) return fair_clock::read_fast_clock(clock, time);
  if (clock == CLOCK_REALTIME && fair_clock::time_of_day_offset_ns != 0) {
    fair_clock::kernel_clock(CLOCK_MONOTONIC, time);
    const std::int64_t steady_ns = fair_clock::own_time_ns(CLOCK_MONOTONIC, fair_clock::ns_of(*time));
    *time = fair_clock::time_of(steady_ns + fair_clock::time_of_day_offset_ns);
    return 0;
  }
  const int result = fair_clock::kernel_clock(clock, time);
  if (result != 0 || !fair_clock::is_steady(clock)) return result;
  const std::int64_t kernel_ns = fair_clock::ns_of(*time);
  std::int64_t own_ns = fair_clock::own_time_ns(clock, kernel_ns);
  if (fair_clock::keeps_readings && clock == CLOCK_MONOTONIC && fair_clock::keep_reading(own_ns)) {
    // The thread may have waited since the first reading, and that wait is already subtracted.
    fair_clock::kernel_clock(clock, time);
    own_ns = fair_clock::own_time_ns(clock, fair_clock::ns_of(*time));
  }
  if (fair_clock::may_jump && clock == CLOCK_MONOTONIC) own_ns += fair_clock::jump_during_warm_up(own_ns);
  *time = fair_clock::time_of(own_ns);
  return result;
}
