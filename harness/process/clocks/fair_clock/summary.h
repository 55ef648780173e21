// Summarises the activity of a process's threads in one line, from which the harness decides whether its times are
// valid on a shared core.
//
// A measured time is valid if a single thread does the work. It's invalid if that thread only waits for other threads
// or child processes, because the time that they spend waiting for the processor is missing from that thread's counter.
//
// The measuring thread has to be guessed. It reads the clock before and after the work, but worker threads may do so,
// too, and use more CPU time. They start later, though, so the oldest thread that reads the clock more than once is
// chosen, unless a tool is known to measure in a different thread. If the chosen thread waits for others without
// measuring anything, the only harm is that the versions needlessly run one after the other instead of sharing a core.
#pragma once

#include <cstdint>

namespace fair_clock {

// Names the file to which the process appends "RAN BLOCKED OTHERS\n" at exit, in nanoseconds: the CPU time of the
// busiest thread that reads the clock, how long the measuring thread slept while others computed, and the CPU time of
// all threads but the busiest, plus that of ended child processes. If it's unset, nothing is counted.
inline constexpr const char* summary_variable = "SWARMPERF_CLOCK_SUMMARY";

// Holds the name of the measuring thread, for tools that start a separate one.
inline constexpr const char* thread_variable = "SWARMPERF_CLOCK_THREAD";

// Names the file to which the launcher of a whole program appends "RAN OTHERS WAITED\n", in nanoseconds: the CPU time
// of the program's main thread, that of all other threads and ended child processes, and how long the main thread and
// the launcher waited for a processor.
inline constexpr const char* waiting_variable = "SWARMPERF_WAITING";

struct ThreadActivity {
  std::int64_t ran_ns;      // CPU time of a thread that reads the clock
  std::int64_t blocked_ns;  // how long it slept while others computed
  bool has_read_before;     // a measurement needs two readings
};

bool is_summed_up();
void sum_up(const ThreadActivity& thread);

// Returns the CPU time of all threads and of ended child processes.
std::int64_t processor_time_ns();

}  // namespace fair_clock
