// A benchmark that looks slower or faster, called a suspect, is measured again with new pairs, and only confirmed
// changes are reported.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "harness/compare/runner.h"
#include "harness/compare/time_budget.h"

namespace harness {

std::vector<BenchmarkState*> suspects_among(std::span<BenchmarkState> states);

// Returns `requests`, plus new pairs for the suspects that their launches measure anyway: a server's CPU time can be
// confirmed while its wall time is still undecided, or the other way round.
std::vector<PairRequest> with_free_confirmations(std::span<BenchmarkState> states, std::vector<PairRequest> requests);

// Prepares each suspect's new pairs. Returns how many pairs each suspect may get within `left_s`; fewer suffice if all
// the pairs agree.
std::vector<std::size_t> plan_confirmation(std::span<BenchmarkState* const> suspects, const SessionRule& rule,
                                           double left_s);

// Whether all of the suspect's new pairs so far agree with its first ones.
bool is_clearly_confirmed(const BenchmarkState& suspect);

// Judges the suspects by their new pairs, corrected for multiple comparisons.
void settle_suspects(std::span<BenchmarkState* const> suspects, const SessionRule& rule);

// Like settle_suspects(), but for pairs from a file. The file's later rounds serve as the new pairs.
void settle_recorded_suspects(std::span<BenchmarkState> states, const SessionRule& rule);

}  // namespace harness
