// Describes how platforms with a JIT compiler warm up.
#pragma once

#include <string_view>

namespace harness {

// JMH warms up for a fixed time, and a JVM whose compiler isn't done by then runs slower code for the rest of that
// process. Two such processes can differ by a third, so a difference in a few pairs means little.
inline bool may_not_be_warm(std::string_view platform) { return platform == "jvm"; }

// Returns how long each benchmark of a process runs untimed before a plain run (javascript/hooks/plain_run.mjs).
inline double warm_up_per_benchmark_s(std::string_view platform) { return platform == "node" ? 0.1 : 0; }

}  // namespace harness
