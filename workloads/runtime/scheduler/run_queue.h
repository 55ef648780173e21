// Agents that are scheduled and wait for a worker: a queue for each worker, first come, first served. An agent waits in
// the queue of its home, the worker in whose cache its memory lies; a worker whose queue stays empty takes from the
// others, because a core that does nothing costs more than memory that moves; what its own worker takes at once it
// leaves alone. An agent is in one queue and once at most, so they are linked lists and never allocate. A worker that
// finds nothing spins for a while, because waking a sleeping core costs more than most tasks take, and then sleeps,
// because a core is not ours to burn.
#pragma once

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <thread>
#include <vector>

#include "workloads/runtime/scheduler/mailbox.h"
#include "workloads/runtime/scheduler/spin_lock.h"
#include "workloads/runtime/scheduler/worker_core.h"

namespace workloads::swarm {

// The part of an agent that the runtime needs.
struct Scheduled {
  Mailbox mailbox;
  Scheduled* next = nullptr;  // the run queue's
};

// How long a worker that finds nothing spins before it sleeps: always as long, or shorter after it has spun in vain.
// The first is for bursts of work, the second for agents that a timer wakes now and then.
enum class Idling { spins, adapts };

class RunQueues {
 public:
  // `clock`, if any, is what waiting is counted by: read by the worker that waits, twice a wait and where it falls
  // asleep.
  using Clock = std::uint64_t (*)();
  explicit RunQueues(std::size_t workers, Clock clock = nullptr, Idling idling = Idling::spins)
      : lines_(workers),
        only_worker_(workers == 1 ? 0 : all_workers),
        clock_(clock),
        halvings_most_(idling == Idling::adapts ? 7 : 0),
        waits_(workers) {}
  // Adds one at the end of `home`'s, and wakes a worker that sleeps, that one if it does. Any thread.
  // A worker counts itself as asleep before it checks the queues, each under its lock. So either it sees the agent, or
  // this function sees it.
  void push(Scheduled& agent, std::size_t home) {
    Line& line = lines_[home];
    line.mutex.lock();
    agent.next = nullptr;
    (line.first == nullptr ? line.first : line.last->next) = &agent;
    line.last = &agent;
    line.size.store(line.size.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
    const bool has_sleepers = sleepers_.load(std::memory_order_relaxed) > 0;
    line.mutex.unlock();
    if (has_sleepers) wake_one(line);
  }
  // Returns the first agent of the worker's own queue, or nullptr. It never waits.
  Scheduled* pop_own(std::size_t worker) { return try_pop(lines_[worker]); }

  // While all agents are meant to run on one worker (placement.h), the others only take from its queue if its messages
  // take long. Each worker counts the messages that it handles for that.
  static constexpr std::size_t all_workers = SIZE_MAX;
  std::size_t only_worker() const { return only_worker_.load(std::memory_order_relaxed); }
  void count_message(std::size_t worker) {
    std::atomic<std::uint32_t>& messages = lines_[worker].messages;
    messages.store(messages.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
  }
  void set_only_worker(std::size_t worker) { only_worker_.store(worker, std::memory_order_relaxed); }
  // Whether nobody waits for `worker` at this moment, and whether it has found nothing to do.
  bool is_empty(std::size_t worker) const { return lines_[worker].size.load(std::memory_order_relaxed) == 0; }
  bool is_idle(std::size_t worker) const { return lines_[worker].idle.load(std::memory_order_relaxed); }
  // How many wait for `worker`.
  std::size_t size(std::size_t worker) const { return lines_[worker].size.load(std::memory_order_relaxed); }
  // Returns an agent for `worker`; nullptr as soon as `done()` holds. Whoever makes it hold must call wake_all().
  template <class Done>
  Scheduled* pop(std::size_t worker, Done done) {
    if (Scheduled* agent = try_pop(lines_[worker])) return agent;
    lines_[worker].idle.store(true, std::memory_order_relaxed);
    if (clock_) waits_[worker].since = clock_();
    Scheduled* agent = wait(worker, done);
    if (clock_) count_waiting(worker);
    lines_[worker].idle.store(false, std::memory_order_relaxed);
    return agent;
  }
  // Whether a worker sleeps or will after a last look at `done()`: no need to call wake_all() otherwise.
  bool any_sleeps() const { return sleepers_.load() > 0; }
  void wake_all();
  // What the clock said of all workers' waiting, until each last found an agent, fell asleep or was done.
  std::uint64_t waited() const;

 private:
  // 100 to 240 microseconds; 7 to 15, for which the last agent of another queue is left to its worker. After these the
  // worker also offers its core: it may wait for a thread that has none, such as one that reads from a socket.
  static constexpr int spins_before_sleep = 1600, spins_before_last = 100;
  // Then the last one, too, where it still waits after so many looks. Looks are seldom: each takes a line of the cache
  // away from who works.
  static constexpr int looks_before_last = 4, spins_of_a_look = 16;
  static constexpr int spins_between_checks = 64;  // for looking at the only worker

  struct Progress {
    std::uint32_t messages = 0;
    std::uint64_t time_ns = 0;
  };
  struct alignas(64) Line {
    SpinLock mutex;
    Scheduled *first = nullptr, *last = nullptr;
    std::atomic<std::size_t> size{0};  // lets spinning workers look without taking the lock
    std::atomic<std::uint32_t> messages{0};
    std::atomic<bool> idle{false};
    std::condition_variable wake;  // with sleep_mutex_
    bool sleeps = false;
    int halvings = 0;                    // of the spins before its worker sleeps; nobody but that worker's
    Progress seen_of_only, seen_of_all;  // what its worker last saw of the only worker, and of all workers
    WorkerCore core;
  };
  // What a worker's clock said; nobody but itself writes it.
  struct alignas(64) Waiting {
    std::uint64_t since = 0;
    std::atomic<std::uint64_t> sum{0};
  };
  template <class Done>
  Scheduled* wait(std::size_t worker, Done done) {
    int& halvings = lines_[worker].halvings;
    for (;;) {
      for (int spin = 0, spins = spins_before_sleep >> halvings; spin < spins; ++spin) {
        Scheduled* agent = try_pop(lines_[worker]);
        if (const std::size_t only = only_worker(); agent == nullptr && only != all_workers && only != worker) {
          if (spin % spins_between_checks == 0) {
            if (done()) return nullptr;
            if (is_slow(lines_[only], lines_[worker])) agent = take_from_others(worker, 0);
          }
        } else if (agent == nullptr && (spin < spins_before_last || spin % spins_of_a_look == 0)) {
          if (done()) return nullptr;
          agent = take_from_others(worker, spin < spins_before_last ? 1 : 0);
        }
        if (agent != nullptr) {
          halvings = 0;
          return agent;
        }
        if (spin >= spins_before_last && spin % spins_of_a_look == 0) {
          offer_core(lines_[worker]);
        } else {
          pause();
        }
      }
      if (clock_) count_waiting(worker);
      std::unique_lock lock(sleep_mutex_);
      sleepers_.fetch_add(1);
      const int spun_in_vain = std::min(halvings + 1, halvings_most_);
      halvings = 0;  // unless it sleeps: an agent that its own worker leaves waiting is taken after the full time
      while (!has_any() && !done()) {
        halvings = 0;
        if (expects_early_wakeup(lines_[worker])) break;
        halvings = spun_in_vain;
        sleep(lines_[worker], lock);
      }
      lines_[worker].sleeps = false;
      sleepers_.fetch_sub(1, std::memory_order_relaxed);
    }
  }
  static void pause();
  void sleep(Line& line, std::unique_lock<std::mutex>& lock);
  void offer_core(Line& line);
  void wake_one(Line& preferred);
  CoreSet busy_cores() const;
  static Scheduled* try_pop(Line& line, std::size_t left = 0) {
    if (line.size.load(std::memory_order_relaxed) <= left) return nullptr;
    const std::lock_guard lock(line.mutex);
    Scheduled* agent = line.first;
    if (agent == nullptr) return nullptr;
    line.first = agent->next;
    line.size.store(line.size.load(std::memory_order_relaxed) - 1, std::memory_order_relaxed);
    return agent;
  }
  static bool is_slow(const Line& line, Line& observer);
  bool expects_early_wakeup(Line& observer) const;
  static bool keeps_waiting(const Line& line);
  Scheduled* take_from_others(std::size_t worker, std::size_t left);
  bool has_any();
  void count_waiting(std::size_t worker);

  std::vector<Line> lines_;  // of the workers
  std::atomic<std::size_t> only_worker_;
  std::mutex sleep_mutex_;
  std::atomic<int> sleepers_{0};
  const Clock clock_;
  const int halvings_most_;
  std::vector<Waiting> waits_;  // of the workers
};

}  // namespace workloads::swarm
