#include "harness/process/clocks/fair_clock/thread_time.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <sys/resource.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>

#include "harness/process/clocks/fair_clock/preempted.h"
#include "harness/process/clocks/fair_clock/summary.h"
#include "harness/process/clocks/fair_clock/system_call.h"
#include "harness/process/clocks/fair_clock/tracing.h"

namespace fair_clock {
namespace {

// How long the counters are trusted after an update, which bounds the length of a missed wait. With rseq, waits are
// only missed on kernels that don't clear the field when a thread blocks. Without rseq, time is the only signal.
constexpr std::int64_t max_counter_age_ns = 1'000'000, max_counter_age_without_rseq_ns = 50'000;
// The versions of a pair change places several times in a millisecond, so a longer gap between readings may be a wait.
constexpr std::int64_t max_reading_gap_ns = 50'000;
// An update that takes longer than this was interrupted, and the next update accounts for the wait.
constexpr std::int64_t longest_update_ns = 50'000;
constexpr int max_update_attempts = 10;
constexpr int clock_count = CLOCK_BOOTTIME + 1;

// Used until constructors have run: looking up the C library's function may allocate, and allocators read the clock.
int clock_by_system_call(clockid_t clock, timespec* time) noexcept {
  const long result = harness::system_call(SYS_clock_gettime, clock, harness::address_of(time));
  if (result < 0) errno = int(-result);
  return result < 0 ? -1 : 0;
}
decltype(&clock_gettime) original_clock_gettime = clock_by_system_call;
__attribute__((constructor)) void find_clock() {
  if (void* const found = dlsym(RTLD_NEXT, "clock_gettime"))
    original_clock_gettime = reinterpret_cast<decltype(original_clock_gettime)>(found);
}

struct ThreadClock {
  std::int64_t behind_ns, ran_ns, waited_ns, updated_ns, others_ns, blocked_ns, sleeps;
  // For each clock: the kernel's value at the last update and at the last reading, and the last result.
  std::int64_t updated_at[clock_count], read_at[clock_count], last[clock_count];
  bool is_initialised;
};
thread_local ThreadClock thread_clock;  // zero-initialised

std::int64_t process_behind_ns;  // the lag of the thread that waited most
std::int64_t forward_offset_ns;  // how far all threads were set forward

char tracer_schedstat[64];  // The program may change its environment, so this is a copy.
__attribute__((constructor)) void find_tracer() {
  const char* const path = std::getenv(tracer_variable);
  for (std::size_t i = 0; path != nullptr && path[i] != 0 && i + 1 < sizeof tracer_schedstat; ++i)
    tracer_schedstat[i] = path[i];
}

struct Schedstat {
  std::int64_t ran_ns = 0, waited_ns = 0;
};

// The file isn't kept open, because a program may close descriptors that it didn't open, and a forked child is a
// different thread.
Schedstat read_schedstat(const char* path) {
  using harness::address_of;
  using harness::system_call;
  const long file = system_call(SYS_openat, AT_FDCWD, address_of(path), O_RDONLY | O_CLOEXEC, 0, untraced_open_mark);
  if (file < 0) return {};
  char text[96];
  const long size = system_call(SYS_read, file, address_of(text), sizeof text - 1);
  system_call(SYS_close, file);
  if (size <= 0) return {};
  text[size] = 0;
  const char* at = text;
  Schedstat times;
  for (; *at >= '0' && *at <= '9'; ++at) times.ran_ns = 10 * times.ran_ns + (*at - '0');
  for (at += *at == ' '; *at >= '0' && *at <= '9'; ++at) times.waited_ns = 10 * times.waited_ns + (*at - '0');
  return times;
}

std::int64_t waited_so_far_ns() {
  const Schedstat tracer = tracer_schedstat[0] != 0 ? read_schedstat(tracer_schedstat) : Schedstat();
  return read_schedstat("/proc/thread-self/schedstat").waited_ns + tracer.ran_ns + tracer.waited_ns;
}

std::int64_t now_ns(clockid_t clock = CLOCK_MONOTONIC) {
  timespec now;
  kernel_clock(clock, &now);
  return ns_of(now);
}

// Returns how often the thread has given up its processor by itself, or -1 if that's unknown.
std::int64_t sleeps_so_far() {
  rusage used;
  used.ru_nvcsw = -1;
  harness::system_call(SYS_getrusage, RUSAGE_THREAD, harness::address_of(&used));
  return used.ru_nvcsw;
}

void update_counters() {
  if (can_tell_preemption()) watch_for_break();
  const std::int64_t began_ns = now_ns();
  const std::int64_t waited_so_far = waited_so_far_ns();
  // The first field of schedstat isn't used, because it may be a tick old.
  const std::int64_t ran_so_far = now_ns(CLOCK_THREAD_CPUTIME_ID);
  // If the counters went backwards, this is a forked child, whose counters start at 0.
  const bool has_previous_update =
      thread_clock.is_initialised && ran_so_far >= thread_clock.ran_ns && waited_so_far >= thread_clock.waited_ns;
  const std::int64_t ran_ns = has_previous_update ? ran_so_far - thread_clock.ran_ns : 0;
  const std::int64_t waited_ns = has_previous_update ? waited_so_far - thread_clock.waited_ns : 0;
  const std::int64_t elapsed_ns = has_previous_update ? began_ns - thread_clock.updated_ns : 0;
  std::int64_t slept_ns = std::max<std::int64_t>(0, elapsed_ns - ran_ns - waited_ns);
  // If the thread never slept, the host of a virtual machine has taken this time.
  const std::int64_t sleeps = sleeps_so_far();
  if (sleeps >= 0 && sleeps == thread_clock.sleeps && slept_ns >= longest_update_ns) {
    thread_clock.behind_ns += slept_ns;
    slept_ns = 0;
  }
  thread_clock.sleeps = sleeps;
  const std::int64_t process_ns = __atomic_load_n(&process_behind_ns, __ATOMIC_RELAXED);
  thread_clock.behind_ns += waited_ns;
  if (!thread_clock.is_initialised) {
    thread_clock.behind_ns = std::max(thread_clock.behind_ns, process_ns);
  } else if (slept_ns > elapsed_ns / 2) {
    // A lag that's longer than the sleep would stop this thread's clock during its next work.
    thread_clock.behind_ns = std::clamp(process_ns, thread_clock.behind_ns, thread_clock.behind_ns + slept_ns);
  } else if (thread_clock.behind_ns > process_ns) {
    __atomic_store_n(&process_behind_ns, thread_clock.behind_ns, __ATOMIC_RELAXED);
  }
  if (is_summed_up()) {
    const std::int64_t others_ns = processor_time_ns() - ran_so_far;
    if (has_previous_update)
      thread_clock.blocked_ns += std::clamp<std::int64_t>(others_ns - thread_clock.others_ns, 0, slept_ns);
    thread_clock.others_ns = others_ns;
    sum_up({.ran_ns = ran_so_far, .blocked_ns = thread_clock.blocked_ns, .has_read_before = has_previous_update});
  }
  thread_clock.ran_ns = ran_so_far;
  thread_clock.waited_ns = waited_so_far;
  thread_clock.is_initialised = true;
  // The update itself must not be measured.
  thread_clock.updated_ns = now_ns();
  if (const std::int64_t update_ns = thread_clock.updated_ns - began_ns; update_ns < longest_update_ns)
    thread_clock.behind_ns += update_ns;
}

}  // namespace

int kernel_clock(clockid_t clock, timespec* time) { return original_clock_gettime(clock, time); }

std::int64_t own_time_ns(clockid_t clock, std::int64_t kernel_ns) {
  const bool has_rseq = can_tell_preemption();
  const std::int64_t counter_age_ns = kernel_ns - thread_clock.updated_at[clock];
  const bool has_gap = kernel_ns - thread_clock.read_at[clock] >= max_reading_gap_ns;
  const bool is_up_to_date = has_rseq ? ran_without_break() && counter_age_ns < max_counter_age_ns && !has_gap
                                      : counter_age_ns < max_counter_age_without_rseq_ns;
  // The thread may be preempted between an update and the clock reading that belongs to it. Newer kernels (seen in 7.3)
  // don't clear the rseq field if that happens in a system call, and an update makes several, so the update is timed,
  // too.
  for (int tries = is_up_to_date ? 0 : max_update_attempts; tries > 0; --tries) {
    const std::int64_t began_ns = now_ns(clock);
    update_counters();
    thread_clock.updated_at[clock] = kernel_ns = now_ns(clock);
    if ((!has_rseq || ran_without_break()) && kernel_ns - began_ns < longest_update_ns) break;
  }
  thread_clock.read_at[clock] = kernel_ns;
  // The scheduler's clock and this one differ by a few parts per million.
  const std::int64_t own_ns =
      kernel_ns - thread_clock.behind_ns + __atomic_load_n(&forward_offset_ns, __ATOMIC_RELAXED);
  // If too much was subtracted, the clock advances by 1 ns per reading until it has caught up. It doesn't stop
  // entirely, because criterion drops a benchmark that took no time.
  return thread_clock.last[clock] = own_ns < thread_clock.last[clock] ? thread_clock.last[clock] + 1 : own_ns;
}

std::int64_t behind_ns() {
  update_counters();
  return thread_clock.behind_ns - __atomic_load_n(&forward_offset_ns, __ATOMIC_RELAXED);
}

void set_forward(std::int64_t ns) { __atomic_store_n(&forward_offset_ns, forward_offset_ns + ns, __ATOMIC_RELAXED); }

}  // namespace fair_clock
