// Lets programs that time themselves by the wall clock share a core. The library in fair_clock/ is preloaded into them,
// and reports what their threads did. fair_clock/README.md explains how it works.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "harness/process/clocks/no_sharing_reason.h"
#include "harness/process/process.h"

namespace harness {

// Returns whether the clock library is installed next to this program, and the user doesn't preload any libraries.
bool has_shared_core_clock();
// Preloads the clock library into the command and its children. Its reports go to `folder`, which must exist until
// they're read. The time of day has to stop, too, for programs that measure with it: many scripts, and Google Benchmark
// unless CMake built it.
enum class TimeOfDay { runs_on, stops };
void load_shared_core_clock(Command& command, const std::string& folder, TimeOfDay time_of_day = TimeOfDay::runs_on);
void unload_shared_core_clock(Command& command);
bool loads_shared_core_clock(const Command& command);

// Whole programs are timed from outside. This makes the launcher report how long their main thread waited for the core.
void ask_for_waiting(Command& command, const std::string& folder);
// Returns the elapsed time minus that wait, or the whole elapsed time if no report was requested.
std::int64_t elapsed_without_waiting_ns(const Command& command, const Outcome& outcome);

// Whether one of the benchmarks that have ended has used several threads. The command may still be running.
bool has_reported_several_threads(const Command& command);
// Returns why a finished command's times would be wrong on a shared core. It needs one of the two reports above.
NoSharingReason no_sharing_reason(const Command& command);

// Checks the clock on this machine: several processes on this core test timed waits, then compute, and compare the
// clock with their CPU time. It takes a tenth of a second, or ten seconds if a wait hangs.
bool has_right_clock(int core);

struct WatchedRun;

// Runs a suite's listing command, and detects whether it loads the clock. If the command fails with the clock, it's
// retried without the clock.
struct RunWithClock {
  Outcome outcome;
  bool loads_clock = false;
  std::size_t single_threaded = 0;         // how many benchmarks ran, if none of them used several threads
  std::vector<bool> used_one_thread = {};  // for each benchmark, in the order in which they ran
  std::shared_ptr<const WatchedRun> trace = {};
};
RunWithClock run_with_clock(const Command& command, const Limits& limits);
// Also traces the files in `folders`. The result has no trace if the command failed, and doesn't say why.
RunWithClock trace_with_clock(Command command, const Limits& limits, const std::vector<std::string>& folders);

}  // namespace harness
