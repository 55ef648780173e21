// Timers that wake agents. One thread sleeps until the next timer is due. Each agent has a single alarm, for the
// earliest of its deadlines. Most waits end before their deadline and leave the alarm unchanged; if the alarm then
// fires too early, the agent's slot sets it again. So a series of questions with the same timeout sets the alarm only
// once.
//
// An alarm may be late by 1/64 of its duration, so that the alarms of many agents fire together.
#pragma once

#include <atomic>
#include <bit>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <mutex>
#include <set>
#include <thread>

namespace workloads::agents {

// The time of an alarm that isn't set.
inline constexpr std::uint64_t never = ~std::uint64_t(0);

struct Alarm {
  std::atomic<std::uint64_t> at_ns{never};    // When the alarm fires.
  std::atomic<std::uint64_t> look_ns{never};  // When the timer thread will check it next.
};

class Alarms {
 public:
  using Ring = std::function<void(Alarm&)>;
  // The timer thread calls `ring` for each alarm that is due, and `poll` periodically.
  Alarms(Ring ring, std::uint64_t poll_interval_ns, std::function<void()> poll);
  ~Alarms();
  Alarms(const Alarms&) = delete;

  // Sets an alarm to `at_ns`, on the clock of now_ns(). Only one thread at a time may set a given alarm.
  void set(Alarm& alarm, std::uint64_t now_ns, std::uint64_t at_ns);
  // Like set(), but does nothing if the alarm is already set to fire earlier.
  void set_at_latest(Alarm& alarm, std::uint64_t now_ns, std::uint64_t at_ns) {
    if (alarm.at_ns.load() > rounded(now_ns, at_ns)) set(alarm, now_ns, at_ns);
  }
  static void clear(Alarm& alarm) { alarm.at_ns.store(never, std::memory_order_relaxed); }

 private:
  static std::uint64_t rounded(std::uint64_t now_ns, std::uint64_t at_ns) {
    const std::uint64_t granularity_ns = at_ns > now_ns + 64 ? std::bit_floor((at_ns - now_ns) / 64) : 1;
    return (at_ns + granularity_ns - 1) & ~(granularity_ns - 1);
  }
  void run();
  void enter(Alarm& alarm, std::uint64_t at_ns);

  const Ring ring_;
  const std::uint64_t look_every_ns_;
  const std::function<void()> look_;
  std::mutex mutex_;  // Guards the members below.
  std::condition_variable changed_;
  std::set<std::pair<std::uint64_t, Alarm*>> entries_;  // Holds each alarm at most once.
  std::uint64_t sleeps_until_ns_ = 0;
  bool ends_ = false;
  std::thread thread_;
};

}  // namespace workloads::agents
