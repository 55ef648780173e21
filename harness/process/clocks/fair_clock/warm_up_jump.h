// Shortens the runs of criterion 0.3, which accepts only whole seconds.
//
// criterion doubles its batches until they add up to a second, and then runs as many iterations as should fill another
// second. The clock is set forward once, during the last batch that we need. criterion then ends its warm-up, concludes
// that the benchmark is slow, and chooses few iterations. It times those with the usual clock.
#pragma once

#include <cstdint>

namespace fair_clock {

// This variable says how many nanoseconds count as one second. If it's unset, the clock doesn't jump.
inline constexpr const char* short_second_variable = "SWARMPERF_CLOCK_SHORT_SECOND";

extern bool may_jump;
// Any thread may call this with its reading of the clock. Returns how far it has set the clock forward.
std::int64_t jump_during_warm_up(std::int64_t now_ns);

}  // namespace fair_clock
