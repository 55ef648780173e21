#include "harness/compare/times/duration_estimate.h"

#include <algorithm>
#include <cmath>
#include <deque>
#include <vector>

#include "harness/compare/times/long_runs.h"
#include "harness/compare/times/observations.h"
#include "harness/gate/settle.h"
#include "harness/pairing/time_left.h"

namespace harness {
namespace {

// Includes the confirmation, but not the long pair.
double likely_pairs(const PairedState& state, const SamplingRule& rule) {
  const PairedTask& measured = state.measured;
  const auto requested = double(std::max(measured.wanted, measured.pairs.size()));
  const double long_pair =
      state.long_runs.is_needed && measured.task.is_plain && state.long_runs.paired.pairs.empty() ? 1 : 0;
  if (rule.custom_test) return std::max(requested, state.plan.usual_pairs - long_pair);
  const gate::Judged& judged = state.judged;
  const bool has_outlier =
      std::ranges::any_of(judged.differences, [&](double d) { return std::abs(d) >= judged.tolerance; });
  const bool is_far = std::abs(judged.judgement.estimate) > 2 * judged.tolerance;
  const bool seems_changed = has_outlier && !state.is_self_check() && (is_far || gate::needs_confirmation(judged));
  const std::size_t to_confirm =
      seems_changed ? std::min(gate::clear_pairs(1), gate::early_new_pairs(judged.judgement.estimate)) : 0;
  const std::size_t fresh = std::max({state.fresh.wanted, state.fresh.pairs.size(), to_confirm});
  std::size_t fewest = first_look_of(measured.task);
  if (has_outlier && !seems_changed && !state.is_self_check()) {
    fewest = gate::next_look(fewest);  // The first look's interval spans all pairs.
  } else if (ends_if_pairs_agree(state, rule)) {
    fewest = std::min(fewest, seems_changed ? gate::thresholds.early_pairs : gate::thresholds.agreeing_pairs);
  }
  const double expected =
      judged.judgement.call == gate::Call::open ? std::max(state.plan.usual_pairs, double(fewest)) - long_pair : 0;
  return std::max(requested, expected) + double(fresh - state.fresh.pairs.size());
}

}  // namespace

bool can_estimate_duration(std::span<const TimeState> states) {
  return std::ranges::all_of(states, [](const TimeState& state) {
    return !state.plan.usual_task || !state.measured.pairs.empty() || !state.measured.failure.empty();
  });
}

double estimated_duration_s(PairedStates states, double background_share, const SamplingRule& rule) {
  std::deque<PairedTask> long_pairs;  // `all` points into these
  std::vector<RemainingWork> all;
  const auto add = [&](const PairedTask& task, double total_pairs) {
    if (total_pairs <= double(task.pairs.size())) return;
    RemainingWork& work = all.emplace_back(remaining_work(task, total_pairs - double(task.pairs.size())));
    // A duration that was measured already includes the other programs, but that of planned batches doesn't.
    if (task.pairs.empty()) work.launch_s += 2 * task.task.measured_s * background_share;
  };
  for (const PairedState* state : states) {
    if (!state->measured.failure.empty() || state->recheck) continue;
    add(state->measured, likely_pairs(*state, rule));
    if (state->long_runs.is_needed && state->long_runs.paired.pairs.empty())
      add(long_pairs.emplace_back(planned_long_pairs(*state)), 1);
    if (!state->long_runs.paired.pairs.empty()) add(state->long_runs.paired, double(state->long_runs.paired.wanted));
  }
  return time_left(all, true);
}

}  // namespace harness
