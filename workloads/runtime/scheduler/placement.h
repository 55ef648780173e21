// Decides whether agents run on all workers or on one. Moving a message to another core takes several hundred
// nanoseconds, so agents that do little work for each message are faster together. Whether they are depends on the
// machine and on who sends to whom, so this measures both placements, and keeps the faster one.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <mutex>

namespace workloads::swarm {

// It starts with all workers.
class Placement {
 public:
  // Each worker should call record() after about this many messages.
  static constexpr std::uint64_t window_messages = 128;

  // Takes the number of messages that all workers have handled until now. Returns true if the placement has changed.
  bool record(std::uint64_t messages, std::uint64_t time_ns) {
    if (messages - messages_ < window_messages / 2) return false;
    windows_ns_[window_++] = double(time_ns - time_ns_) / double(messages - messages_);
    messages_ = messages;
    time_ns_ = time_ns;
    if (window_ < windows_ns_.size()) return false;
    window_ = 0;
    // The median ignores the window after a change, and those in which the workers were idle or interrupted.
    std::sort(windows_ns_.begin(), windows_ns_.end());
    const double message_ns = windows_ns_[windows_ns_.size() / 2];
    other_ns_ *= decay;
    if (message_ns > max_light_message_ns ? !uses_one_worker_ : message_ns <= other_ns_) return false;
    other_ns_ = std::min(message_ns, max_light_message_ns);
    uses_one_worker_ = !uses_one_worker_;
    return true;
  }

  // Returns the current placement.
  bool uses_one_worker() const { return uses_one_worker_; }

  std::mutex mutex;  // Callers hold it.

 private:
  // If messages come more slowly than this, moving them is worth it, or the workers have time to spare.
  static constexpr double max_light_message_ns = 700;
  // The other placement's time shrinks with each decision, so that it's tried again. That takes about 1 % of the time.
  static constexpr double decay = 0.995;

  std::array<double, 7> windows_ns_ = {};  // The time for one message in each window.
  std::size_t window_ = 0;
  std::uint64_t messages_ = 0, time_ns_ = 0;
  double other_ns_ = 0;
  bool uses_one_worker_ = false;
};

}  // namespace workloads::swarm
