// Makes all clocks of a program run fast, so that `init` can see which of the numbers that it prints are measured.
// Sleeps and timed waits last as long as usual, and therefore seem longer, like everything else.
#pragma once

#include <cstdint>
#include <ctime>

namespace fair_clock {

// This variable has the reading of CLOCK_MONOTONIC, in nanoseconds, since which the clocks have been fast. All
// processes of a script get the same one, so that they agree on the time.
inline constexpr const char* fast_since_variable = "SWARMPERF_CLOCK_FAST_SINCE";
inline constexpr std::int64_t fast_clock_speed = 10;

// This is 0 unless that variable is set.
extern std::int64_t fast_since_ns;

// Returns how far the fast clocks are ahead of the kernel's.
std::int64_t fast_clock_lead_ns();

// Takes the place of clock_gettime().
int read_fast_clock(clockid_t clock, timespec* time);

}  // namespace fair_clock
