// A benchmark that looks slower or faster, called a suspect, is measured again with new pairs, and only confirmed
// changes are reported.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "harness/compare/times/sampling.h"
#include "harness/gate/rule.h"

namespace harness {

// Returns the benchmarks that the sequential test suspects, and that have no confirmation yet.
std::vector<PairedState*> suspects_among(PairedStates states);

void prepare_new_pairs(PairedState& suspect);

// Returns how many new pairs each prepared suspect will probably need, or 0 if `left_s` is too short for it.
std::vector<std::size_t> plan_confirmation(PairedStates suspects, const SamplingRule& rule, double left_s);

// Stores the confirmation and returns true, if the new pairs have confirmed a large change (gate/rule.h).
bool settle_early(PairedState& state, const gate::Observations& seen);

bool is_confirmed_slower(const PairedState& state);

// Judges the suspects by their new pairs, corrected for multiple comparisons.
void settle_suspects(PairedStates suspects, const SamplingRule& rule);

// Like settle_suspects(), but for pairs from a file. The file's later rounds serve as the new pairs.
void settle_recorded_suspects(PairedStates states, const SamplingRule& rule);

}  // namespace harness
