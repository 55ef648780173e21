// Turns a benchmark's launches into the numbers that the rule (gate/rule.h) decides by.
#pragma once

#include "harness/compare/times/sampling.h"
#include "harness/gate/rule.h"

namespace harness {

// Whether four pairs that agree are enough for this benchmark.
bool ends_if_pairs_agree(const PairedState& state, const SamplingRule& rule);

// Updates the benchmark's judgement from its pairs. `final` means that no more pairs will follow.
void judge_pairs(PairedState& state, const SamplingRule& rule, bool final);

// The result refers to `judged`, which has to be up to date. The caller adds what depends on other benchmarks.
gate::Observations observations_of(const PairedState& state, const gate::Judged& judged, const SamplingRule& rule);

}  // namespace harness
