// Many scripts time their work with time.time() or Date.now(), and Google Benchmark may use the system's clock. For
// them, the time of day can follow the steady clock, so that it stops, too, while a thread waits for its processor.
#pragma once

#include <cstdint>

namespace fair_clock {

inline constexpr const char* time_of_day_variable = "SWARMPERF_CLOCK_TIME_OF_DAY";

// This is the time of day minus the steady clock, or 0 unless that variable is set.
extern std::int64_t time_of_day_offset_ns;

}  // namespace fair_clock
