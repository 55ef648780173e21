// Plans the lengths of a benchmark's runs. Most pairs are short, and may miss a rare cost, so one pair is long: the
// plain pair (plain_pairs.h), or else one on a shared core. If long pairs keep disagreeing with the short ones
// (gate/rule.h), they replace them.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "harness/compare/times/sampling.h"
#include "harness/compare/times/time_budget.h"
#include "harness/gate/rule.h"

namespace harness {

// Plans the short and long pairs of benchmarks that have just been calibrated, and have `left_s` seconds to go.
void plan_runs(PairedStates states, double left_s);

// Gives a benchmark a long pair, even if the plain pair was to replace it.
void require_long_pair(PairedState& state);

// Gives the benchmark new long pairs, in which one version runs after the other. That's noisier than long turns on a
// shared core, but works with every kernel.
void run_long_pairs_in_turn(PairedState& state);
// Whether the first long pair also counts as one of the short ones, because it's measured in the same way.
inline bool first_long_pair_counts(const PairedState& state) {
  return state.measured.task.is_plain && !state.long_runs.is_in_turn;
}

// Returns the task of the long pairs, with their length and cost according to the latest short pair.
PairedTask planned_long_pairs(const PairedState& state);

// Gives each further pair a pair of processes for each alignment if the suite allows that, and otherwise longer runs.
void make_pairs_quieter(PairedState& state);

// Adapts the length of short runs to how many benchmarks share a slow start. Urgent ones stay as short as possible.
void fit_short_runs(std::span<const PairRequest> requests, bool is_urgent);

// Returns the difference of each long pair, based on real time if a version waited.
std::vector<double> long_run_differences(const PairedTask& long_pairs);

// Drops the short pairs. The long ones count from now on, unless they show that another clock or pairing is needed.
void switch_to_long_runs(PairedState& state, const gate::LongRunCheck& check);

// Records what the long pairs have shown, once no more will follow.
void conclude_long_runs(PairedState& state, const gate::Observations& seen);

// Describes how the benchmark was measured, if that's unusual; else returns "".
Note method_note(const PairedState& state);

}  // namespace harness
