// Rations a session's time: decides which benchmarks get the pairs that they request, and sets the deadline.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "harness/compare/times/sampling.h"
#include "harness/gate/rule.h"

namespace harness {

// The pairs that a benchmark needs before it can be judged again.
struct PairRequest {
  PairedState* state;
  gate::Step step;

  // Returns the kinds of pairs that the step asks for, each with its number. Long pairs come last.
  std::vector<std::pair<PairedTask*, std::size_t>> parts() const;
};

struct TimeGrant {
  std::vector<PairRequest> requests;
  Deadline until;
  bool is_urgent = false;  // These pairs only look for large changes.
};

class TimeBudget {
 public:
  // The clock starts now.
  TimeBudget(const Launcher& launcher, const SamplingRule& rule);

  // Returns nothing once the time for measuring is over. If `are_suspects` is set, the remaining time is reserved for
  // confirmations. Until `is_answer_known`, the worst large slowdown goes before all other benchmarks. If time is
  // short, first looks come first, then likely slowdowns, and narrower intervals last.
  std::optional<TimeGrant> grant(std::vector<PairRequest> requests, bool are_suspects, bool is_answer_known);

  // Returns when the last pair has to be done, given that first looks need another `needed_s` seconds. Only a first
  // look that turns out to be slow gets more time than planned.
  Deadline likely_end(double needed_s) const;

 private:
  double spare_confirmation_s(std::span<const PairRequest> requests) const;

  const Launcher& launcher_;
  const double usual_s_, planned_s_, longest_s_;
  const Deadline start_;
  const Deadline first_looks_end_;
  Deadline looks_end_;
  const bool confirms_;
};

}  // namespace harness
