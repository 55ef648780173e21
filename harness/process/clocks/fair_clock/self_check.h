// Checks that the clock is correct on this machine. A process tests timed waits, then computes while others share its
// core, and reports the duration both by the fair clock and as CPU time. The two must agree.
#pragma once

namespace fair_clock {

// If this is set, any program that loads the library runs the check at startup, and appends "OWN PROCESSOR\n", in
// nanoseconds, to the named file. It appends nothing if timed waits don't work.
inline constexpr const char* check_variable = "SWARMPERF_CLOCK_CHECK";

}  // namespace fair_clock
