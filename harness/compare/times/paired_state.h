// A session compares three things in pairs, and each has its own state: a benchmark's time, a self-check, and a
// reported metric (metrics/metric_state.h). One loop samples all three (sampling.h).
#pragma once

#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "harness/config/policy.h"
#include "harness/gate/verdict.h"
#include "harness/pairing/pairs.h"

namespace harness {

// How long the next pairs are, and how many are expected.
struct PairPlan {
  std::optional<Task> usual_task = {};  // the task as calibrated, if its pairs are short plain runs
  double usual_pairs = 0;               // how many pairs decided it in earlier sessions; 0 if there were none
  std::size_t cheap_pairs = 0;          // Up to this total, the session can afford its pairs.
  bool has_late_looks = false;          // It has gone on beyond the usual looks for that reason.
  bool has_quieter_pairs = false;       // make_pairs_quieter() has changed the task.
};

// The long pairs that check the short ones (long_runs.h).
struct LongRunState {
  PairedTask paired = {};
  bool is_needed = false;          // Long pairs have neither agreed with the short ones nor replaced them yet.
  bool is_skipped = false;         // The plain pair replaces them, unless something looks odd.
  bool is_isolated = false;        // Long pairs get processes of their own, even if the suite starts slowly.
  bool is_in_turn = false;         // They don't share a core, although the short ones do.
  Note note = {};                  // their result
  std::string contradiction = {};  // why a slowdown of the short pairs isn't confirmed, if long pairs doubt it
  PairedTask replaced = {};        // the short pairs, once long ones have replaced them
  double replaced_change = 0;      // the median of their differences
  bool is_left_open = false;       // A plain pair disagreed, but the gate was red already, so no more were taken.
  bool lacks_plain_pair = false;   // It hasn't run yet, or showed something that later ones have to settle.
};

// All pairs of a figure whose test or confirmation ran out of time (pooled_pairs.h).
struct PooledPairs {
  gate::Contrast contrast;
  gate::Judged judged;
  bool awaits_confirmation = false;  // It looks slower, so it mustn't pass as noise.
};

// The pairs so far, and what the rule has made of them.
class PairedState {
 public:
  PairedTask measured;
  gate::Judged judged = {};
  gate::Tolerance tolerance = 0.0;
  PairedTask fresh = {};                                 // the confirmation's new pairs
  std::optional<gate::ConfirmationResult> recheck = {};  // the confirmation's result
  std::optional<PooledPairs> pooled = {};                // If it's set, it replaces both results in the row.
  PairPlan plan = {};
  LongRunState long_runs = {};
  gate::SlowRuns slow_runs = {};  // only if they decide the verdict, or forbid a pass
  bool is_slower_by_mean = false;
  std::size_t far_slower_pairs = 0;     // Time ran out, but so many pairs prove a slowdown; else 0.
  std::vector<std::string> steps = {};  // the steps that the rule took, in words
  Note remark = {};

  explicit PairedState(PairedTask task = {}) : measured(std::move(task)) {}

  const std::string& name() const { return measured.name(); }
  // Returns all pairs that it has had, of any length.
  std::vector<const std::array<Launch, 2>*> all_pairs() const;

  virtual gate::Tolerance tolerance_for(const gate::Contrast& contrast, const Policy& policy) const = 0;
  // Returns a difference of its pairs as text, such as "+4.0 %".
  virtual std::string difference_text(double difference) const;
  virtual bool is_self_check() const { return false; }
  // Returns the reported metric that its pairs have instead of the time, or null.
  virtual const Series* metric_series() const { return nullptr; }
  // If it isn't gated, a clear change only gets a remark.
  virtual bool is_gated() const { return true; }
  // Whether more pairs could tell anything.
  virtual bool is_measurable() const { return measured.failure.empty() && fresh.failure.empty(); }

 protected:
  PairedState(const PairedState&) = default;
  PairedState(PairedState&&) = default;
  PairedState& operator=(const PairedState&) = default;
  PairedState& operator=(PairedState&&) = default;
  ~PairedState() = default;
};

// The time of a benchmark, or the figure that it has instead.
class TimeState final : public PairedState {
 public:
  using PairedState::PairedState;

  gate::Tolerance tolerance_for(const gate::Contrast& contrast, const Policy& policy) const override;
};

// A self-check (control_session.h). It has no row and no long pair, and it's never confirmed. Its pairs go first,
// because no result is trusted without them.
class SelfCheckState final : public PairedState {
 public:
  using PairedState::PairedState;

  gate::Tolerance tolerance_for(const gate::Contrast&, const Policy& policy) const override { return policy.tolerance; }
  bool is_self_check() const override { return true; }
  bool has_planted_slowdown() const;
};

// States of any kind.
using PairedStates = std::span<PairedState* const>;

template <class... Ranges>
std::vector<PairedState*> pointers_to(Ranges&... ranges) {
  std::vector<PairedState*> pointers;
  const auto add = [&](auto& range) {
    for (PairedState& state : range) pointers.push_back(&state);
  };
  (add(ranges), ...);
  return pointers;
}

// Returns the session's results for a benchmark or a metric, for gate::decide().
gate::Evidence evidence_of(const PairedState& state);

// How many pairs the first look needs: only one if all launches of a version have the same value.
std::size_t first_look_of(const Task& task);

// Returns the values of the primary series, one per pair and side.
gate::Contrast contrast_of(const PairedTask& task);

}  // namespace harness
