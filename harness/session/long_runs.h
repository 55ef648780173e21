// Short batches miss costs that come rarely, and the settings that make them quiet can hide others. Each benchmark
// therefore also gets a long pair: one plain, unbroken run of each version. If such pairs keep disagreeing with the
// short ones, they replace them.
#pragma once

#include <cstddef>
#include <string>

#include "harness/session/runner.h"

namespace harness {

// Gives a benchmark that has just been tried its long pair, unless a longer run can't show anything else.
void plan_long_run(Subject& subject);

// Call this once the short pairs are judged. Returns how many more of `subject.long_pairs` have to be taken. If they
// replace the short pairs, it returns 0, and the subject has no pairs again.
std::size_t check_long_runs(Subject& subject);

// Returns the launches of a long pair as they're stored, so that nobody takes them for one of the others.
std::array<Launch, 2> stored_long_pair(std::span<const Launch> pair);

// Says how the benchmark was measured, if that's unusual; else "".
std::string method_note(const Subject& subject);

}  // namespace harness
