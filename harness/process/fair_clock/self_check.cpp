#include "harness/process/fair_clock/self_check.h"

#include <cstdlib>
#include <ctime>

#include "harness/process/fair_clock/check_waits.h"
#include "harness/process/fair_clock/line.h"
#include "harness/process/fair_clock/thread_time.h"

namespace fair_clock {
namespace {

constexpr std::int64_t long_enough_ns = 30'000'000;  // lets the scheduler switch processes several times

std::int64_t now_ns(clockid_t clock) {
  timespec now = {};
  clock_gettime(clock, &now);  // goes through the wrapper, like the program's calls
  return ns_of(now);
}

__attribute__((constructor)) void check() {
  const char* const file = std::getenv(check_variable);
  if (file == nullptr || !can_wait()) return;
  // Reading the kernel's counters takes CPU time, which this clock excludes. So only the loop is counted.
  const std::int64_t own_ns = now_ns(CLOCK_MONOTONIC);
  std::int64_t own_now_ns = own_ns, ran_ns = 0;
  while (ran_ns < long_enough_ns) {
    const std::int64_t began_ns = now_ns(CLOCK_THREAD_CPUTIME_ID);
    for (volatile int i = 0; i < 2'000'000;) i = i + 1;
    ran_ns += now_ns(CLOCK_THREAD_CPUTIME_ID) - began_ns;
    own_now_ns = now_ns(CLOCK_MONOTONIC);
  }
  add_line(file, {own_now_ns - own_ns, ran_ns});
}

}  // namespace
}  // namespace fair_clock
