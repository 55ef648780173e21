// Before a benchmark of two commits is skipped, it runs once for as long as its long pair would, because it may only
// reach a changed file or function late, say when a buffer is full. One version is enough: two runs only diverge at a
// difference.
#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <vector>

#include "harness/impact/code_comparison.h"
#include "harness/versions/measurement_tools.h"

namespace harness {

// `hit_trap` means that the copy in which changed functions end the process didn't finish.
enum class TrialOutcome { untried, spared, hit_trap, futile };

struct TrialCandidate {
  const Task* task;
  CodeImpact* impact;  // The trials update it.
  double suspicion;
  TrialOutcome outcome = TrialOutcome::untried;
};

// Gets benchmarks that have to be measured, the likeliest suspects first. Returns whether trials should go on.
using SuspectHandler = std::function<bool(std::vector<Task>)>;

// Tries candidates for as long as that pays (trial_plan.h). Returns false if the time ran out before that. The
// `measured` benchmarks are already known to need a measurement.
bool run_full_trials(std::span<TrialCandidate> candidates, std::span<const TrialCandidate> measured,
                     CodeComparison& code, Tools& tools, double limit_s, std::size_t max_cores,
                     const SuspectHandler& measure_suspects);

}  // namespace harness
