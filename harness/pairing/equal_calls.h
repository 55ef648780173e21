// Most tools run a benchmark for a given time, so a faster version makes more calls. A counter or a peak may depend on
// that number, so runs that compare those ask both versions for the same one (gate/README.md).
#pragma once

#include <optional>

#include "harness/pairing/call_cost.h"

namespace harness {

// Returns nothing if the benchmark has no pairs, or if its calls are already fixed.
std::optional<EqualCalls> plan_equal_calls(const PairedTask& measured, const CallCosts& costs, Launcher& launcher);

// Whether the pairs so far have the same number of calls in both versions, or the versions are equally fast.
bool has_equal_calls(const PairedTask& measured, const CallCosts& costs);

// Changes a request for the task. The old version is asked for `seconds`, unless the new one would then take more than
// `max_ratio` times as long. A tool that takes no number gets times in the ratio of the speeds, which comes close.
void ask_for_equal_calls(const Task& task, double seconds, double max_ratio, LaunchRequest& request);

}  // namespace harness
