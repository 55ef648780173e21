// Lets a suite that makes up its times, as those of the tests do, get the same session on a busy machine as on an idle
// one.
#pragma once

#include <cstdlib>

namespace harness {

// If this is true, the kernel's counters of load and steal time aren't read, and it doesn't matter when the scheduler
// ran a process.
inline bool assumes_quiet_machine() { return std::getenv("SWARMPERF_ASSUME_QUIET") != nullptr; }

}  // namespace harness
