#include "workloads/runtime/agents/alarms.h"

#include <algorithm>
#include <vector>

#include "workloads/runtime/latency.h"

namespace workloads::agents {

Alarms::Alarms(Ring ring, std::uint64_t poll_interval_ns, std::function<void()> poll)
    : ring_(std::move(ring)), look_every_ns_(poll_interval_ns), look_(std::move(poll)), thread_([this] { run(); }) {}

Alarms::~Alarms() {
  {
    const std::lock_guard lock(mutex_);
    ends_ = true;
  }
  changed_.notify_one();
  thread_.join();
}

// No wake-up is lost: this function and the timer thread both write first and read afterwards. So either this function
// sees that no check is scheduled, or the thread sees the new time.
void Alarms::set(Alarm& alarm, std::uint64_t now_ns, std::uint64_t at_ns) {
  at_ns = rounded(now_ns, at_ns);
  alarm.at_ns.store(at_ns);
  if (alarm.look_ns.load() <= at_ns) return;
  bool must_wake_thread = false;
  {
    const std::lock_guard lock(mutex_);
    enter(alarm, at_ns);
    must_wake_thread = at_ns < sleeps_until_ns_;
  }
  if (must_wake_thread) changed_.notify_one();
}

// Schedules a check of the alarm at `at_ns`, unless an earlier one is scheduled. The caller holds the lock.
void Alarms::enter(Alarm& alarm, std::uint64_t at_ns) {
  const std::uint64_t scheduled_ns = alarm.look_ns.load();
  if (scheduled_ns <= at_ns) return;
  if (scheduled_ns == never) {
    entries_.emplace(at_ns, &alarm);
  } else {
    auto entry = entries_.extract({scheduled_ns, &alarm});
    entry.value().first = at_ns;
    entries_.insert(std::move(entry));
  }
  alarm.look_ns.store(at_ns);
}

void Alarms::run() {
  std::vector<Alarm*> due;
  std::uint64_t next_poll_ns = look_every_ns_ == 0 ? never : now_ns() + look_every_ns_;
  std::unique_lock lock(mutex_);
  while (!ends_) {
    const std::uint64_t now = now_ns();
    while (!entries_.empty() && entries_.begin()->first <= now) {
      Alarm& alarm = *entries_.begin()->second;
      entries_.erase(entries_.begin());
      alarm.look_ns.store(never);
      std::uint64_t at_ns = alarm.at_ns.load();
      if (at_ns > now) {
        if (at_ns != never) enter(alarm, at_ns);
      } else if (alarm.at_ns.compare_exchange_strong(at_ns, never)) {
        due.push_back(&alarm);
      }
    }
    if (!due.empty() || now >= next_poll_ns) {
      lock.unlock();
      for (Alarm* alarm : due) ring_(*alarm);
      due.clear();
      if (now >= next_poll_ns) {
        look_();
        next_poll_ns = now + look_every_ns_;
      }
      lock.lock();
      continue;  // The callbacks took time, so read the clock again.
    }
    sleeps_until_ns_ = std::min(next_poll_ns, entries_.empty() ? never : entries_.begin()->first);
    if (sleeps_until_ns_ == never) {
      changed_.wait(lock);
    } else {
      changed_.wait_for(lock, std::chrono::nanoseconds(sleeps_until_ns_ - now));
    }
    sleeps_until_ns_ = 0;
  }
}

}  // namespace workloads::agents
