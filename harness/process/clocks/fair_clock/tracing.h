// The clock and the tracer of trials (opened_files.cpp) share these constants, so that a traced benchmark does as much
// work as an untraced one.
#pragma once

namespace fair_clock {

// The tracer doesn't stop a call of openat with this value as its fifth argument, which the kernel ignores.
inline constexpr unsigned untraced_open_mark = 0x5ca1'c10c;
// This variable names the tracer's schedstat file. The clock also stands still while the tracer runs or waits to run.
inline constexpr const char* tracer_variable = "SWARMPERF_TRACER_SCHEDSTAT";

}  // namespace fair_clock
