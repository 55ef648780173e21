#include "workloads/runtime/scheduler/run_queue.h"

#include "workloads/runtime/latency.h"

namespace workloads::swarm {

void RunQueues::wake_one(Line& preferred) {
  std::lock_guard lock(sleep_mutex_);
  Line* sleeper = &preferred;
  for (std::size_t w = 0; w < lines_.size() && !sleeper->sleeps; ++w) sleeper = &lines_[w];
  if (!sleeper->sleeps) return;
  sleeper->sleeps = false;  // the next push wakes another
  sleeper->core.steer_away_from(busy_cores());
  sleeper->wake.notify_one();
}

void RunQueues::sleep(Line& line, std::unique_lock<std::mutex>& lock) {
  line.sleeps = true;
  line.core.enter_sleep();
  line.wake.wait(lock);
  line.core.leave_sleep();
  // A worker that was woken together with this one may be waiting for this very core.
  const auto is_waking = [](const Line& other) { return !other.sleeps && other.core.can_be_steered(); };
  if (const auto other = std::find_if(lines_.begin(), lines_.end(), is_waking); other != lines_.end())
    other->core.steer_away_from(busy_cores());
}

// Two workers that offer each other one core never sleep, so nobody would steer them apart.
void RunQueues::offer_core(Line& line) {
  line.core.note_core();
  std::this_thread::yield();
  line.core.note_core();
  const int own_core = line.core.core();
  const auto shares_core = [&](const Line& other) { return &other != &line && other.core.core() == own_core; };
  if (own_core != WorkerCore::unknown && std::any_of(lines_.begin(), lines_.end(), shares_core))
    line.core.move_away_from(busy_cores());
}

CoreSet RunQueues::busy_cores() const {
  CoreSet busy;
  for (const Line& line : lines_) line.core.add_core_to(busy);
  return busy;
}

// Judges the messages since the observer's last call.
bool RunQueues::is_slow(const Line& line, Line& observer) {
  constexpr std::uint64_t slow_message_ns = 1000;
  const Progress now{line.messages.load(std::memory_order_relaxed), now_ns()};
  const Progress before = std::exchange(observer.seen_of_only, now);
  return (now.messages - before.messages) * slow_message_ns <= now.time_ns - before.time_ns;
}

// Each message would wake a sleeping worker, which costs its sender microseconds. So a worker keeps spinning while
// messages follow each other closely, even if it gets none of them.
bool RunQueues::expects_early_wakeup(Line& observer) const {
  constexpr std::uint64_t min_messages = 16, max_gap_ns = 10'000;
  std::uint32_t messages = 0;
  for (const Line& line : lines_) {
    if (&line != &observer) messages += line.messages.load(std::memory_order_relaxed);
  }
  if (messages - observer.seen_of_all.messages < min_messages) return false;
  const Progress now{messages, now_ns()}, before = std::exchange(observer.seen_of_all, now);
  return now.time_ns - before.time_ns < (now.messages - before.messages) * max_gap_ns;
}

bool RunQueues::keeps_waiting(const Line& line) {
  for (int look = 0; look < looks_before_last; ++look) {
    if (line.size.load(std::memory_order_relaxed) == 0) return false;
    pause();
  }
  return true;
}

Scheduled* RunQueues::take_from_others(std::size_t worker, std::size_t left) {
  for (std::size_t i = 1; i < lines_.size(); ++i) {
    Line& line = lines_[(worker + i) % lines_.size()];
    if (left == 0 && !keeps_waiting(line)) continue;
    if (Scheduled* agent = try_pop(line, left)) return agent;
  }
  return nullptr;
}

bool RunQueues::has_any() {
  for (Line& line : lines_) {
    std::lock_guard lock(line.mutex);
    if (line.first != nullptr) return true;
  }
  return false;
}

void RunQueues::wake_all() {
  // Under the lock, so that a worker between its last look and its sleep is not missed.
  std::lock_guard lock(sleep_mutex_);
  for (Line& line : lines_) line.wake.notify_one();
}

std::uint64_t RunQueues::waited() const {
  std::uint64_t sum = 0;
  for (const Waiting& one : waits_) sum += one.sum.load(std::memory_order_relaxed);
  return sum;
}

void RunQueues::count_waiting(std::size_t worker) {
  Waiting& own = waits_[worker];
  const std::uint64_t now = clock_();
  own.sum.store(own.sum.load(std::memory_order_relaxed) + now - own.since, std::memory_order_relaxed);
  own.since = now;
}

void RunQueues::pause() {
  constexpr int rounds = 4;
  for (int i = 0; i < rounds; ++i) {
#ifdef __x86_64__
    __builtin_ia32_pause();
#endif
  }
}

}  // namespace workloads::swarm
