// Checks that timed waits work with this clock. A wait that ends too late, or never, hangs a program, and the measured
// times wouldn't reveal the problem.
#pragma once

namespace fair_clock {

// This may crash or hang if a wrapper forwards to the wrong version of a function. So call it in a process that has an
// external time limit.
bool can_wait();

}  // namespace fair_clock
