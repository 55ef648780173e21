// The sequential test of one benchmark: it's judged after 8, 12, 16, 24, 32 and 40 pairs, until it's decided. Each of
// these interim analyses is called a look. This code neither tracks time nor launches processes.
#pragma once

#include <cstddef>

#include "harness/compare/runner.h"

namespace harness {

// Updates the benchmark's judgement from its pairs. `final` means that no more pairs will follow.
void judge_pairs(BenchmarkState& state, const SessionRule& rule, bool final);

// How many more pairs the next look needs; 0 if the test is over. `judged` has to be up to date.
std::size_t pairs_until_next_look(const BenchmarkState& state, const gate::Judged& judged, const SessionRule& rule);

// Returns the number of pairs at the first look after `pairs`.
std::size_t next_look(std::size_t pairs);

// Returns the width of a decided benchmark's interval, divided by the width that the rule's precision allows; 0 if the
// rule sets no precision.
double excess_width(const BenchmarkState& state, const gate::Judged& judged, const SessionRule& rule);

// Whether the benchmark is only undecided because of a few outliers, which more pairs of the same length will outweigh.
// The answer doesn't depend on which version is ahead.
bool needs_no_longer_batches(const BenchmarkState& state, const SessionRule& rule);

// Lengthens short batches for the next look, according to the number of pairs.
void grow_batches(BenchmarkState& state);

}  // namespace harness
