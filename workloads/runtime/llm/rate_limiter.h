// Limits the number of concurrent requests to a service, and the tokens per minute. Waiting requests are admitted in
// order of arrival.
#pragma once

#include <deque>
#include <list>
#include <mutex>

#include "workloads/runtime/agents/core.h"

namespace workloads::agents {

class RateLimiter {
 public:
  // A `tokens_per_minute` of 0 means no limit.
  RateLimiter(Core& core, std::size_t calls, std::uint64_t tokens_per_minute)
      : core_(core), calls_(calls), tokens_per_minute_(tokens_per_minute) {}

  // Represents one request, both while it's queued and while it runs.
  class Turn {
   public:
    Turn(RateLimiter& limiter, Address agent, std::uint64_t tokens);
    ~Turn();
    Turn(const Turn&) = delete;
    // Returns nothing once the request may start. Otherwise, the caller should wait for `ticket` for at most the
    // returned time, and then retry.
    std::optional<Duration> wait(std::uint64_t ticket);
    // Replaces the estimate with the actual number of tokens.
    void count(std::uint64_t tokens);

   private:
    friend class RateLimiter;
    RateLimiter& limiter_;
    const Address agent_;
    std::uint64_t tokens_, ticket_ = 0;
    bool is_admitted_ = false;
  };

 private:
  struct Spent {
    std::uint64_t at_ns, tokens;
  };
  void wake_first();

  Core& core_;
  const std::size_t calls_;
  const std::uint64_t tokens_per_minute_;
  std::mutex mutex_;  // Guards the members below.
  std::list<Turn*> waiting_;
  std::deque<Spent> spent_;  // The requests that finished in the last minute.
  std::uint64_t spent_tokens_ = 0, under_way_tokens_ = 0;
  std::size_t under_way_ = 0;
};

}  // namespace workloads::agents
