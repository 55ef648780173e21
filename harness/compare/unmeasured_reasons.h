// Explains why a benchmark couldn't be compared.
#pragma once

#include "harness/gate/verdict.h"
#include "harness/pairing/pairs.h"

namespace harness {

// Returns the reason for a benchmark that was skipped or failed in base's calibration launch, `base_launch`. A short
// launch of head shows whether the change fixed the benchmark, or whether both versions skip it or fail the same way.
gate::Obstacle why_not_run(const Task& task, const Launch& base_launch, const Effort& effort, Launcher& launcher,
                           Random& random);

// Returns the reason for a benchmark that had a failed pair, or that time ran out for.
gate::Obstacle why_no_pairs(const PairedTask& task);

// Returns the reason for a benchmark that wasn't launched often enough before the time limit.
gate::Obstacle not_in_time();

}  // namespace harness
