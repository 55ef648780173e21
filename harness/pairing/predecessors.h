// A benchmark may read what an earlier one has filled. Without that one it does next to nothing, so it can't show a
// slowdown. This finds such benchmarks, and lets them run after their predecessors, as they do in the whole suite.
#pragma once

#include <span>
#include <vector>

#include "harness/pairing/launcher.h"

namespace harness {

// Returns whether a benchmark whose operation took `operation_s` does much more work after its predecessors. Only if
// that time is suspiciously short does this start a few brief processes, and it remembers their answer.
bool needs_predecessors(const Arm& arm, const Benchmark& benchmark, double operation_s);
// The same for the time of a launch, which may have failed.
bool needs_predecessors(const Arm& arm, const Benchmark& benchmark, const Launch& launch);

// Whether needs_predecessors() has said so for either version.
bool is_known_to_need_predecessors(const Task& task);

// Returns tasks for the earlier benchmarks that both versions have, followed by the task itself. If they don't all fit
// into the suite's time limit, it takes the nearest ones.
std::vector<Task> with_predecessors(const Task& task);

}  // namespace harness
