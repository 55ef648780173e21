#include "harness/process/clocks/fair_clock/check_waits.h"

#include <dlfcn.h>
#include <pthread.h>

#include <cerrno>
#include <csignal>

#include "harness/process/clocks/fair_clock/thread_time.h"

// Finds the symbol version that programs use. This library isn't linked against any other, so direct calls could bind
// to an older version.
#define RESOLVED(function) reinterpret_cast<decltype(&function)>(dlsym(RTLD_DEFAULT, #function))

namespace fair_clock {
namespace {

constexpr int round_trips = 3;
constexpr std::int64_t short_timeout_ns = 1'000'000, long_timeout_ns = 1000 * second_ns;

timespec deadline_after(std::int64_t ns) {
  timespec now = {};
  clock_gettime(CLOCK_MONOTONIC, &now);
  return time_of(ns_of(now) + ns);
}

struct Exchange {
  pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
  pthread_cond_t condition = {};
  bool has_request = false;
};

void* respond(void* exchange_pointer) {
  auto& [mutex, condition, has_request] = *static_cast<Exchange*>(exchange_pointer);
  const auto wait = RESOLVED(pthread_cond_wait);
  const auto wake = RESOLVED(pthread_cond_broadcast);
  RESOLVED(pthread_mutex_lock)(&mutex);
  for (int i = 0; i < round_trips; ++i) {
    while (!has_request) wait(&condition, &mutex);
    has_request = false;
    wake(&condition);
  }
  RESOLVED(pthread_mutex_unlock)(&mutex);
  return nullptr;
}

// Language runtimes wait on the same condition variable both with and without a deadline.
bool can_wait_for_threads() {
  Exchange exchange;
  auto& [mutex, condition, has_request] = exchange;
  pthread_condattr_t attributes;
  RESOLVED(pthread_condattr_init)(&attributes);
  RESOLVED(pthread_condattr_setclock)(&attributes, CLOCK_MONOTONIC);
  RESOLVED(pthread_cond_init)(&condition, &attributes);
  const auto wake = RESOLVED(pthread_cond_broadcast);
  pthread_t thread;
  if (RESOLVED(pthread_create)(&thread, nullptr, respond, &exchange) != 0) return false;
  RESOLVED(pthread_mutex_lock)(&mutex);
  const timespec far_deadline = deadline_after(long_timeout_ns);
  for (int i = 0; i < round_trips; ++i) {
    has_request = true;
    wake(&condition);
    while (has_request) {
      if (pthread_cond_timedwait(&condition, &mutex, &far_deadline) != 0) return false;
    }
  }
  const timespec near_deadline = deadline_after(short_timeout_ns);
  int result = 0;
  while (result == 0) result = pthread_cond_timedwait(&condition, &mutex, &near_deadline);
  RESOLVED(pthread_mutex_unlock)(&mutex);
  return result == ETIMEDOUT && RESOLVED(pthread_join)(thread, nullptr) == 0;
}

bool can_set_timers() {
  timer_t timer;
  sigevent no_notification = {};
  no_notification.sigev_notify = SIGEV_NONE;
  if (RESOLVED(timer_create)(CLOCK_MONOTONIC, &no_notification, &timer) != 0)
    return true;  // programs can't create one either
  const itimerspec when = {.it_interval = {}, .it_value = deadline_after(long_timeout_ns)};
  itimerspec remaining = {};
  return timer_settime(timer, TIMER_ABSTIME, &when, nullptr) == 0 && RESOLVED(timer_gettime)(timer, &remaining) == 0 &&
         ns_of(remaining.it_value) > long_timeout_ns / 2;
}

}  // namespace

bool can_wait() { return can_wait_for_threads() && can_set_timers(); }

}  // namespace fair_clock
