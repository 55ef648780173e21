#include "workloads/runtime/llm/rate_limiter.h"

#include "workloads/runtime/latency.h"

namespace workloads::agents {
namespace {

constexpr std::uint64_t minute_ns = 60'000'000'000;

}  // namespace

RateLimiter::Turn::Turn(RateLimiter& limiter, Address agent, std::uint64_t tokens)
    : limiter_(limiter), agent_(agent), tokens_(tokens) {
  const std::lock_guard lock(limiter.mutex_);
  limiter.waiting_.push_back(this);
}

RateLimiter::Turn::~Turn() {
  const std::lock_guard lock(limiter_.mutex_);
  if (is_admitted_) {
    --limiter_.under_way_;
    limiter_.under_way_tokens_ -= tokens_;
    limiter_.spent_.push_back({now_ns(), tokens_});
    limiter_.spent_tokens_ += tokens_;
  } else {
    limiter_.waiting_.remove(this);
  }
  limiter_.wake_first();
}

std::optional<Duration> RateLimiter::Turn::wait(std::uint64_t ticket) {
  const std::lock_guard lock(limiter_.mutex_);
  if (is_admitted_) return std::nullopt;
  ticket_ = ticket;
  if (limiter_.waiting_.front() != this || limiter_.under_way_ >= limiter_.calls_) return forever;
  const std::uint64_t now = now_ns();
  while (!limiter_.spent_.empty() && limiter_.spent_.front().at_ns + minute_ns <= now) {
    limiter_.spent_tokens_ -= limiter_.spent_.front().tokens;
    limiter_.spent_.pop_front();
  }
  const std::uint64_t used_tokens = limiter_.spent_tokens_ + limiter_.under_way_tokens_;
  // A request that exceeds the limit by itself is sent when there are no others.
  if (limiter_.tokens_per_minute_ > 0 && used_tokens > 0 && used_tokens + tokens_ > limiter_.tokens_per_minute_) {
    if (limiter_.spent_.empty()) return forever;
    return Duration(limiter_.spent_.front().at_ns + minute_ns - now);
  }
  is_admitted_ = true;
  limiter_.waiting_.pop_front();
  ++limiter_.under_way_;
  limiter_.under_way_tokens_ += tokens_;
  limiter_.wake_first();  // There may be room for another request.
  return std::nullopt;
}

void RateLimiter::Turn::count(std::uint64_t tokens) {
  const std::lock_guard lock(limiter_.mutex_);
  limiter_.under_way_tokens_ += tokens - tokens_;
  tokens_ = tokens;
}

void RateLimiter::wake_first() {
  if (waiting_.empty() || under_way_ >= calls_) return;
  const Turn& first = *waiting_.front();
  if (first.ticket_ != 0) core_.wake(first.agent_, first.ticket_);
}

}  // namespace workloads::agents
