// Before a benchmark is skipped, it runs once for as long as its long pair would, because it may only reach a changed
// file or function late, say when a buffer is full. One version is enough: two runs only diverge at a difference.
#pragma once

#include <cstddef>
#include <span>

#include "harness/impact/code_comparison.h"
#include "harness/versions/file_footprints.h"
#include "harness/versions/measurement_tools.h"

namespace harness {

struct TrialCandidate {
  const Task* task;
  const CodeImpact* code;  // According to the brief trials, it's unchanged, or it can reach changed functions.
};

// Adds the trials to the footprints of the two commits. Changed functions end the process, so a benchmark only succeeds
// if it enters none of them. No run begins after `limit_s`. Throws Error if a benchmark uses files outside its own
// version that the brief trial didn't reveal.
Footprints::TraceResult run_full_trials(std::span<const TrialCandidate> candidates, Footprints& base, Footprints& head,
                                        Tools& tools, double limit_s, std::size_t max_cores);

}  // namespace harness
