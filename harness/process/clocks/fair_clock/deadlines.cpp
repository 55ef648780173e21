// Wraps the functions that take an absolute deadline. A program computes a deadline from the fair clock, which is
// behind the kernel's. The kernel would wake the program too early, and a runtime that retries would keep the core
// busy. So each wrapper moves the deadline to a later time.
//
// The thread may be preempted between reading the clock and setting the kernel's timer, which then expires early. So
// the deadline is converted as late as possible, and a wait that ended early is resumed.
//
// Not every function names its clock: condition variables and timerfd_create() descriptors store their own. Time-of-day
// deadlines are recognised by their magnitude instead: they're more than 30 years after 1970, while steady clocks start
// at boot.
#include <linux/futex.h>
#include <pthread.h>
#include <semaphore.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <cerrno>
#include <ctime>

#include "harness/process/clocks/fair_clock/fast_clock.h"
#include "harness/process/clocks/fair_clock/next.h"
#include "harness/process/clocks/fair_clock/thread_time.h"
#include "harness/process/clocks/fair_clock/time_of_day.h"

namespace {

using fair_clock::next;

constexpr std::time_t longest_uptime_s = 1'000'000'000;
constexpr std::time_t never_s = 8'000'000'000;  // Later times would overflow as nanoseconds.
// Updating the clock takes a few microseconds, which the clock doesn't count.
constexpr std::int64_t early_wakeup_tolerance_ns = 50'000;

// Converts a deadline from the program's clock to the kernel's.
class KernelDeadline {
 public:
  explicit KernelDeadline(const timespec* program_deadline) : deadline_(program_deadline) {
    if (program_deadline == nullptr || program_deadline->tv_sec >= never_s || program_deadline->tv_sec < 0 ||
        (program_deadline->tv_sec == 0 && program_deadline->tv_nsec == 0))
      return;  // an invalid time, or zero, which disarms a timer
    const bool is_time_of_day = program_deadline->tv_sec >= longest_uptime_s;
    const bool is_fast = fair_clock::fast_since_ns != 0;
    if (is_time_of_day && fair_clock::time_of_day_offset_ns == 0 && !is_fast) return;
    if (program_deadline->tv_nsec < 0 || program_deadline->tv_nsec >= fair_clock::second_ns)
      return;  // the callee rejects it
    program_deadline_ns_ = fair_clock::ns_of(*program_deadline);
    const std::int64_t lag_ns = is_fast ? -fair_clock::fast_clock_lead_ns() : fair_clock::behind_ns();
    converted_ = fair_clock::time_of(program_deadline_ns_ + lag_ns > 0 ? program_deadline_ns_ + lag_ns : 1);
    deadline_ = &converted_;
    if (is_time_of_day) program_deadline_ns_ -= fair_clock::time_of_day_offset_ns;
  }
  operator const timespec*() const { return deadline_; }

  // After the kernel's deadline has passed, returns whether the program's deadline is still ahead.
  bool is_early() const {
    if (deadline_ != &converted_ || fair_clock::fast_since_ns != 0) return false;
    timespec now;
    fair_clock::kernel_clock(CLOCK_MONOTONIC, &now);
    return fair_clock::ns_of(now) - fair_clock::behind_ns() < program_deadline_ns_ - early_wakeup_tolerance_ns;
  }

 private:
  const timespec* deadline_;
  timespec converted_ = {};
  std::int64_t program_deadline_ns_ = 0;
};

// Calls `wait` with the converted deadline, and calls it again if it timed out early.
template <class Wait, class HasTimedOut>
auto wait_until(const timespec* deadline, const Wait& wait, const HasTimedOut& has_timed_out) {
  for (;;) {
    const KernelDeadline kernel_deadline(deadline);
    const auto result = wait(kernel_deadline);
    const int error = errno;
    if (!has_timed_out(result) || !kernel_deadline.is_early()) {
      errno = error;
      return result;
    }
  }
}

}  // namespace

#pragma GCC visibility push(default)

// The signatures below are taken from the C library's manual.
#define WRAP_TIMED_WAIT(function, timed_out, parameters, arguments)                    \
  extern "C" int function parameters {                                                 \
    static decltype(&function) cached;                                                 \
    const auto original = next(cached, #function);                                     \
    return wait_until(                                                                 \
        deadline, [&](const timespec* kernel_deadline) { return original arguments; }, \
        [](int result) { return timed_out; });                                         \
  }

WRAP_TIMED_WAIT(pthread_mutex_clocklock, result == ETIMEDOUT,
                (pthread_mutex_t * mutex, clockid_t clock, const timespec* deadline), (mutex, clock, kernel_deadline))
WRAP_TIMED_WAIT(pthread_rwlock_clockrdlock, result == ETIMEDOUT,
                (pthread_rwlock_t * lock, clockid_t clock, const timespec* deadline), (lock, clock, kernel_deadline))
WRAP_TIMED_WAIT(pthread_rwlock_clockwrlock, result == ETIMEDOUT,
                (pthread_rwlock_t * lock, clockid_t clock, const timespec* deadline), (lock, clock, kernel_deadline))
WRAP_TIMED_WAIT(pthread_clockjoin_np, result == ETIMEDOUT,
                (pthread_t thread, void** returned, clockid_t clock, const timespec* deadline),
                (thread, returned, clock, kernel_deadline))
WRAP_TIMED_WAIT(pthread_mutex_timedlock, result == ETIMEDOUT, (pthread_mutex_t * mutex, const timespec* deadline),
                (mutex, kernel_deadline))
WRAP_TIMED_WAIT(sem_timedwait, result != 0 && errno == ETIMEDOUT, (sem_t * semaphore, const timespec* deadline),
                (semaphore, kernel_deadline))
WRAP_TIMED_WAIT(sem_clockwait, result != 0 && errno == ETIMEDOUT,
                (sem_t * semaphore, clockid_t clock, const timespec* deadline), (semaphore, clock, kernel_deadline))

// Another thread may have signalled since the timeout, and a second wait would miss that. So these two report an early
// timeout as a spurious wake-up, which their callers must handle anyway.
extern "C" int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex, const timespec* deadline) {
  static decltype(&pthread_cond_timedwait) cached;
  const auto original = next(cached, "pthread_cond_timedwait", "GLIBC_2.3.2");
  const KernelDeadline kernel_deadline(deadline);
  const int result = original(condition, mutex, kernel_deadline);
  return result == ETIMEDOUT && kernel_deadline.is_early() ? 0 : result;
}
extern "C" int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock,
                                      const timespec* deadline) {
  static decltype(&pthread_cond_clockwait) cached;
  const auto original = next(cached, "pthread_cond_clockwait");
  const KernelDeadline kernel_deadline(deadline);
  const int result = original(condition, mutex, clock, kernel_deadline);
  return result == ETIMEDOUT && kernel_deadline.is_early() ? 0 : result;
}

extern "C" int clock_nanosleep(clockid_t clock, int flags, const timespec* time, timespec* remaining) {
  static decltype(&clock_nanosleep) cached;
  const auto original = next(cached, "clock_nanosleep");
  if ((flags & TIMER_ABSTIME) == 0 || (!fair_clock::is_steady(clock) && clock != CLOCK_REALTIME))
    return original(clock, flags, time, remaining);
  return wait_until(
      time, [&](const timespec* kernel_deadline) { return original(clock, flags, kernel_deadline, remaining); },
      [](int result) { return result == 0; });
}

extern "C" int timerfd_settime(int file, int flags, const itimerspec* when, itimerspec* before) noexcept {
  static decltype(&timerfd_settime) cached;
  if ((flags & TFD_TIMER_ABSTIME) == 0 || when == nullptr)
    return next(cached, "timerfd_settime")(file, flags, when, before);
  const auto original = next(cached, "timerfd_settime");
  const KernelDeadline kernel_deadline(&when->it_value);
  const itimerspec shifted = {.it_interval = when->it_interval, .it_value = *kernel_deadline};
  return original(file, flags, &shifted, before);
}

extern "C" int timer_settime(timer_t timer, int flags, const itimerspec* when, itimerspec* before) noexcept {
  static decltype(&timer_settime) cached;
  const auto original = next(cached, "timer_settime", "GLIBC_2.3.3");
  if ((flags & TIMER_ABSTIME) == 0 || when == nullptr) return original(timer, flags, when, before);
  const KernelDeadline kernel_deadline(&when->it_value);
  const itimerspec shifted = {.it_interval = when->it_interval, .it_value = *kernel_deadline};
  return original(timer, flags, &shifted, before);
}

// The standard libraries of Rust and C++ wait for futexes through syscall(). It's variadic, so the wrapper reads six
// arguments from their usual registers and stack slots, and forwards them even if the caller passed fewer.
extern "C" long fair_clock_syscall(long number, long a, long b, long c, long d, long e, long f) asm("syscall");
extern "C" long fair_clock_syscall(long number, long a, long b, long c, long d, long e, long f) {
  static decltype(&fair_clock_syscall) cached;
  constexpr long futex_command_mask = ~(FUTEX_PRIVATE_FLAG | FUTEX_CLOCK_REALTIME);
  if (number != SYS_futex || (b & futex_command_mask) != FUTEX_WAIT_BITSET)
    return next(cached, "syscall")(number, a, b, c, d, e, f);
  const auto original = next(cached, "syscall");
  return wait_until(
      reinterpret_cast<const timespec*>(d),
      [&](const timespec* kernel_deadline) {
        return original(number, a, b, c, reinterpret_cast<long>(kernel_deadline), e, f);
      },
      [](long result) { return result != 0 && errno == ETIMEDOUT; });
}
