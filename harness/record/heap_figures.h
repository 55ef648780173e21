// Gives a point of a history the peaks and the leaks of its benchmarks. These values only raise a suspicion; a step has
// to be confirmed by the gate's own checks (anchor_measurement.h).
#pragma once

#include <cstdint>
#include <span>

#include "harness/config/policy.h"
#include "harness/pairing/launcher.h"
#include "harness/versions/measurement_tools.h"

namespace harness {

// Adds a launch for each task that the session has timed, unless it has one already. `metrics` chooses the figures.
void record_heap_figures(std::span<const Task> tasks, std::span<const Word<Metric>> metrics, std::int64_t session,
                         Tools& tools, Random& random);

}  // namespace harness
