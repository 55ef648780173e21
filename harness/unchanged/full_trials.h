// Before a benchmark is left out, it runs once for as long as its long pair would, because it may only get to a changed
// file or function when a buffer is full. One version is enough: two runs can only part where they meet a difference.
#pragma once

#include <cstddef>
#include <span>

#include "harness/sides/footprints.h"
#include "harness/sides/tools.h"
#include "harness/unchanged/unchanged.h"

namespace harness {

struct TrialCandidate {
  const Task* task;
  const CodeOf* code;  // By brief trials, it's unchanged, or it can reach altered functions.
};

// Adds the trials to the footprints of the two commits. Altered functions end the process, so a benchmark that can
// reach some only succeeds if it enters none. No run begins after `limit_s`. Throws Error if a benchmark leaves its
// version later than the brief trial could see.
Footprints::Traced run_full_trials(std::span<const TrialCandidate> candidates, Footprints& base, Footprints& head,
                                   Tools& tools, double limit_s, std::size_t most_cores);

}  // namespace harness
