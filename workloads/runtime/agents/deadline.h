// A deadline that spans several waits.
#pragma once

#include <algorithm>

#include "workloads/runtime/agents/context.h"
#include "workloads/runtime/latency.h"

namespace workloads::agents {

class Deadline {
 public:
  // A timeout of `forever` never expires.
  explicit Deadline(Duration timeout)
      : is_finite_(timeout < forever),
        at_ns_(is_finite_ ? now_ns() + std::uint64_t(std::max(timeout, Duration(0)).count()) : 0) {}
  // Returns the remaining time, but at most `limit`.
  Duration left(Duration limit = forever) const {
    if (!is_finite_) return limit;
    const std::uint64_t now = now_ns();
    return std::min(limit, Duration(now < at_ns_ ? std::int64_t(at_ns_ - now) : 0));
  }
  bool is_over() const { return left() == Duration(0); }

 private:
  bool is_finite_;
  std::uint64_t at_ns_;
};

}  // namespace workloads::agents
