#include "harness/process/clocks/fair_clock/self_check.h"

#include <cstdlib>
#include <ctime>

#include "harness/process/clocks/fair_clock/check_waits.h"
#include "harness/process/clocks/fair_clock/line.h"
#include "harness/process/clocks/fair_clock/thread_time.h"

namespace fair_clock {
namespace {

constexpr std::int64_t check_duration_ns = 30'000'000;  // lets the scheduler switch processes several times

std::int64_t now_ns(clockid_t clock) {
  timespec now = {};
  clock_gettime(clock, &now);  // goes through the wrapper, like the program's calls
  return ns_of(now);
}

__attribute__((constructor)) void check() {
  const char* const file = std::getenv(check_variable);
  if (file == nullptr || !can_wait()) return;
  // Reading the kernel's counters takes CPU time, which this clock excludes. So only the loop is counted.
  const std::int64_t clock_start_ns = now_ns(CLOCK_MONOTONIC);
  std::int64_t clock_end_ns = clock_start_ns, cpu_time_ns = 0;
  while (cpu_time_ns < check_duration_ns) {
    const std::int64_t cpu_start_ns = now_ns(CLOCK_THREAD_CPUTIME_ID);
    for (volatile int i = 0; i < 2'000'000;) i = i + 1;
    cpu_time_ns += now_ns(CLOCK_THREAD_CPUTIME_ID) - cpu_start_ns;
    clock_end_ns = now_ns(CLOCK_MONOTONIC);
  }
  add_line(file, {clock_end_ns - clock_start_ns, cpu_time_ns});
}

}  // namespace
}  // namespace fair_clock
