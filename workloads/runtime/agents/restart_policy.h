// Decides whether a failed agent is restarted, and how long to pause first. SpawnOptions (behaviour.h) describes the
// rules.
#pragma once

#include <cstdint>
#include <optional>

#include "workloads/runtime/agents/behaviour.h"

namespace workloads::agents {

class RestartPolicy {
 public:
  // Returns the pause before the restart, or nothing if the agent has failed too often. `messages_read` is a running
  // count of the messages that the agent has taken.
  std::optional<Duration> on_failure(const SpawnOptions& options, std::uint64_t now_ns, std::uint64_t messages_read);
  // Returns the number of restarts so far.
  std::uint64_t restarts() const { return restarts_; }

 private:
  std::uint64_t restarts_ = 0, restarts_in_period_ = 0;
  Duration period_age_{0};  // Excludes pauses; otherwise an agent that always fails might never reach its limit.
  Duration next_pause_{0};
  std::uint64_t started_ns_ = 0, messages_at_start_ = 0;  // These describe the last restart.
};

}  // namespace workloads::agents
