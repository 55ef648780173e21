#include "harness/suite/fair_clock/thread_time.h"

#include <dlfcn.h>
#include <fcntl.h>

#include <algorithm>
#include <cerrno>

#include "harness/suite/fair_clock/preempted.h"
#include "harness/suite/fair_clock/summary.h"
#include "harness/suite/fair_clock/system_call.h"

namespace fair_clock {
namespace {

// A wait that was missed is shorter than the time since the last look. With rseq none is, but for kernels that leave
// the field alone when a thread blocks: there a millisecond bounds what is missed. Without rseq the time alone has to
// tell.
constexpr std::int64_t trusted_ns = 1'000'000, trusted_without_rseq_ns = 50'000;
// Longer looks were interrupted: what the thread waited then is in the next one.
constexpr std::int64_t longest_look_ns = 50'000;
constexpr int most_looks = 10;
constexpr int clocks = CLOCK_BOOTTIME + 1;

// Until the program's constructors ran: looking for the other one may allocate, and allocators read the clock.
int clock_by_system_call(clockid_t clock, timespec* time) noexcept {
  const long result = harness::system_call(SYS_clock_gettime, clock, harness::address_of(time));
  if (result < 0) errno = int(-result);
  return result < 0 ? -1 : 0;
}
decltype(&clock_gettime) kernels = clock_by_system_call;
__attribute__((constructor)) void find_clock() {
  if (void* const found = dlsym(RTLD_NEXT, "clock_gettime")) kernels = reinterpret_cast<decltype(kernels)>(found);
}

struct Thread {
  std::int64_t behind_ns, ran_ns, waited_ns, looked_ns, others_ns, blocked_ns;
  std::int64_t looked_at[clocks], last[clocks];  // by clock: at the last look, and what it showed last
  bool is_known;
};
thread_local Thread own;  // all zeroes

std::int64_t process_behind_ns;  // of the thread that waited most
std::int64_t forward_ns;         // how far all threads were set forward

// The second number of the thread's schedstat. The file is not kept open: a program may close what it has not opened,
// and a copy that fork() makes is another thread.
std::int64_t waited_so_far_ns() {
  using harness::address_of;
  using harness::system_call;
  const long file = system_call(SYS_openat, AT_FDCWD, address_of("/proc/thread-self/schedstat"), O_RDONLY | O_CLOEXEC);
  if (file < 0) return 0;
  char text[96];
  const long size = system_call(SYS_read, file, address_of(text), sizeof text - 1);
  system_call(SYS_close, file);
  if (size <= 0) return 0;
  text[size] = 0;
  const char* at = text;
  while (*at != 0 && *at != ' ') ++at;
  std::int64_t waited_ns = 0;
  for (at += *at == ' '; *at >= '0' && *at <= '9'; ++at) waited_ns = 10 * waited_ns + (*at - '0');
  return waited_ns;
}

std::int64_t now_ns(clockid_t clock = CLOCK_MONOTONIC) {
  timespec now;
  kernel_clock(clock, &now);
  return ns_of(now);
}

void look() {
  if (can_tell_preemption()) watch_for_break();
  const std::int64_t began_ns = now_ns();
  const std::int64_t waited_so_far = waited_so_far_ns();
  // Not the first number of that file: it may be a tick old.
  const std::int64_t ran_so_far = now_ns(CLOCK_THREAD_CPUTIME_ID);
  // Where the counts went back, this is a copy of the thread that fork() made: its own begin at 0.
  const bool continues = own.is_known && ran_so_far >= own.ran_ns && waited_so_far >= own.waited_ns;
  const std::int64_t ran_ns = continues ? ran_so_far - own.ran_ns : 0;
  const std::int64_t waited_ns = continues ? waited_so_far - own.waited_ns : 0;
  const std::int64_t passed_ns = continues ? began_ns - own.looked_ns : 0;
  const std::int64_t slept_ns = std::max<std::int64_t>(0, passed_ns - ran_ns - waited_ns);
  const std::int64_t process_ns = __atomic_load_n(&process_behind_ns, __ATOMIC_RELAXED);
  own.behind_ns += waited_ns;
  if (!own.is_known || slept_ns > passed_ns / 2) {
    own.behind_ns = std::max(own.behind_ns, process_ns);
  } else if (own.behind_ns > process_ns) {
    __atomic_store_n(&process_behind_ns, own.behind_ns, __ATOMIC_RELAXED);
  }
  if (is_summed_up()) {
    const std::int64_t others_ns = processor_time_ns() - ran_so_far;
    if (continues) own.blocked_ns += std::clamp<std::int64_t>(others_ns - own.others_ns, 0, slept_ns);
    own.others_ns = others_ns;
    sum_up({.ran_ns = ran_so_far, .blocked_ns = own.blocked_ns, .has_read_before = continues});
  }
  own.ran_ns = ran_so_far;
  own.waited_ns = waited_so_far;
  own.is_known = true;
  // Nobody is to measure the look itself.
  own.looked_ns = now_ns();
  if (const std::int64_t looked_ns = own.looked_ns - began_ns; looked_ns < longest_look_ns) own.behind_ns += looked_ns;
}

}  // namespace

int kernel_clock(clockid_t clock, timespec* time) { return kernels(clock, time); }

std::int64_t own_time_ns(clockid_t clock, std::int64_t kernel_ns) {
  const bool has_rseq = can_tell_preemption();
  const std::int64_t since_ns = kernel_ns - own.looked_at[clock];
  const bool is_up_to_date =
      has_rseq ? ran_without_break() && since_ns < trusted_ns : since_ns < trusted_without_rseq_ns;
  // The thread may have to wait between a look and the time that belongs to it. Newer kernels (seen in 7.3) leave the
  // field alone when that happens in a system call, as a look makes several, so its length has to tell.
  for (int tries = is_up_to_date ? 0 : most_looks; tries > 0; --tries) {
    const std::int64_t began_ns = now_ns(clock);
    look();
    own.looked_at[clock] = kernel_ns = now_ns(clock);
    if ((!has_rseq || ran_without_break()) && kernel_ns - began_ns < longest_look_ns) break;
  }
  // The scheduler's clock and this one differ by some millionths.
  const std::int64_t own_ns = kernel_ns - own.behind_ns + __atomic_load_n(&forward_ns, __ATOMIC_RELAXED);
  // If too much was subtracted, the clock creeps until it has caught up. criterion drops a benchmark that took no time.
  return own.last[clock] = own_ns < own.last[clock] ? own.last[clock] + 1 : own_ns;
}

std::int64_t behind_ns() {
  look();
  return own.behind_ns - __atomic_load_n(&forward_ns, __ATOMIC_RELAXED);
}

void set_forward(std::int64_t ns) { __atomic_store_n(&forward_ns, forward_ns + ns, __ATOMIC_RELAXED); }

}  // namespace fair_clock
