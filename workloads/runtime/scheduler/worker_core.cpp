#include "workloads/runtime/scheduler/worker_core.h"

#ifdef __linux__
#include <sys/syscall.h>
#include <unistd.h>
#endif

namespace workloads::swarm {

#ifdef __linux__

namespace {

// Keeps a thread off these cores unless it has no other, and returns whether it did. `allowed` gets the thread's
// earlier cores. They're read each time, because somebody may have changed them with taskset. Thread 0 is the caller.
bool exclude_cores(pid_t thread, const CoreSet& busy, cpu_set_t& allowed) {
  if (CPU_COUNT(&busy.cores) == 0 || sched_getaffinity(thread, sizeof allowed, &allowed) != 0) return false;
  cpu_set_t others{};
  CPU_XOR(&others, &allowed, &busy.cores);
  CPU_AND(&others, &others, &allowed);
  return CPU_COUNT(&others) > 0 && sched_setaffinity(thread, sizeof others, &others) == 0;
}

}  // namespace

void WorkerCore::note_core() {
  if (const int now = sched_getcpu(); now != core()) core_.store(now, std::memory_order_relaxed);
}

void WorkerCore::enter_sleep() {
  static thread_local const auto own_thread = pid_t(syscall(SYS_gettid));
  thread_ = own_thread;
  is_in_sleep_ = true;
  core_.store(unknown, std::memory_order_relaxed);
}

void WorkerCore::leave_sleep() {
  if (is_steered_) sched_setaffinity(0, sizeof allowed_, &allowed_);
  is_in_sleep_ = is_steered_ = false;
  note_core();
}

void WorkerCore::move_away_from(const CoreSet& busy) {
  core_.store(unknown, std::memory_order_relaxed);  // The worker that gets this core shouldn't move, too.
  if (exclude_cores(0, busy, allowed_)) sched_setaffinity(0, sizeof allowed_, &allowed_);
  note_core();
}

void WorkerCore::steer_away_from(const CoreSet& busy) {
  if (can_be_steered()) is_steered_ = exclude_cores(thread_, busy, allowed_);
}

void WorkerCore::add_core_to(CoreSet& set) const {
  if (const int own = core(); own != unknown) CPU_SET(std::size_t(own), &set.cores);
}

#else

void WorkerCore::add_core_to(CoreSet& /*set*/) const {}
void WorkerCore::note_core() {}
void WorkerCore::enter_sleep() {}
void WorkerCore::leave_sleep() {}
void WorkerCore::move_away_from(const CoreSet& /*busy*/) {}
void WorkerCore::steer_away_from(const CoreSet& /*busy*/) {}

#endif

}  // namespace workloads::swarm
