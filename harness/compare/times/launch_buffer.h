// Buffers launches for the store. A transaction waits for the disk several times, which disturbs measurements and takes
// longer than a short benchmark. All launches within a fifth of a second therefore share one transaction.
#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <vector>

#include "harness/store/store.h"

namespace harness {

class LaunchBuffer {
 public:
  explicit LaunchBuffer(Store& store) : store_(store) {}

  void add(std::int64_t session, std::span<const Launch> launches) {
    if (session != session_) store();
    session_ = session;
    launches_.insert(launches_.end(), launches.begin(), launches.end());
    if (Clock::now() - stored_ >= longest_wait) store();
  }

  // Sets aside all pairs that the session has of this pair's benchmark.
  void replace(std::int64_t session, std::span<const Launch> pair) {
    store();
    store_.replace_pairs(session, pair);
  }

  // Flushes the buffer. Call this at the end, because the destructor doesn't.
  void store() {
    if (!launches_.empty()) store_.add(session_, launches_);
    launches_.clear();
    stored_ = Clock::now();
  }

 private:
  using Clock = std::chrono::steady_clock;
  // Bounds the data that is lost if the process is killed, and the delay of `watch`.
  static constexpr std::chrono::milliseconds longest_wait{200};

  Store& store_;
  std::int64_t session_ = 0;
  std::vector<Launch> launches_;
  Clock::time_point stored_ = Clock::now();
};

}  // namespace harness
