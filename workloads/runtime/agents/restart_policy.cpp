#include "workloads/runtime/agents/restart_policy.h"

#include <algorithm>

namespace workloads::agents {

std::optional<Duration> RestartPolicy::on_failure(const SpawnOptions& options, std::uint64_t now_ns,
                                                  std::uint64_t messages_read) {
  const Duration lifetime(std::int64_t(now_ns - std::min(now_ns, started_ns_)));
  period_age_ += lifetime;
  if (restarts_ == 0 || period_age_ > options.restarts_within) {
    restarts_in_period_ = 0;
    period_age_ = Duration(0);
  }
  if (++restarts_in_period_ > options.restarts) return std::nullopt;

  // If the agent has read a second message since its restart, it handled the first one, so it counts as recovered.
  const Duration max_pause = std::max({options.restart_pause_max, options.restart_pause, Duration(0)});
  const bool has_recovered = restarts_ == 0 || messages_read - messages_at_start_ >= 2 || lifetime > max_pause;
  const Duration pause = has_recovered ? Duration(0) : next_pause_;
  next_pause_ = pause > max_pause / 2 ? max_pause : std::max(2 * pause, options.restart_pause);
  ++restarts_;
  started_ns_ = now_ns + std::uint64_t(pause.count());
  messages_at_start_ = messages_read;
  return pause;
}

}  // namespace workloads::agents
