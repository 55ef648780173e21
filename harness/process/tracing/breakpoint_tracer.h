// The part of a traced run (opened_files.h) that handles breakpoints. It shows whether pieces of an executable's code
// run, and when they ran for the last time.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/process/tracing/opened_files.h"

namespace harness {

inline constexpr double breakpoint_period_s = 0.01;

// Asks for the removed breakpoints to be put back once in each period.
struct BreakpointRenewal {
  int core;  // The command has to be pinned to it. The tracer joins it there, so that no code changes while it runs.
  bool uses_wall_clock;  // Otherwise, times are the processor time of the first process that hits a breakpoint.
};

struct CodeActivity {
  std::uint64_t offset = 0;
  int hits = 0;       // about one for each period in which the code ran
  double idle_s = 0;  // from the last hit to the end of the run; only known with renewal
};

class BreakpointTracer {
 public:
  // In `file`, a canonical path, pieces of code are filled with breakpoints. `originals` has their bytes, by offset.
  BreakpointTracer(std::string file, std::map<std::uint64_t, std::string> originals,
                   std::optional<BreakpointRenewal> renewal);
  explicit BreakpointTracer(const Breakpoints& breakpoints);
  BreakpointTracer(const BreakpointTracer&) = delete;
  BreakpointTracer& operator=(const BreakpointTracer&) = delete;
  ~BreakpointTracer();

  // Returns an entry for each piece, once the run has ended.
  std::span<const CodeActivity> activity() const { return activity_; }

  // The tracer's process calls the rest. With renewal, start() makes a signal interrupt its waits once in each period.
  void start() const;
  void renew_if_due();
  // Restores the piece in which a thread has stopped. Returns false if the breakpoint isn't one of ours.
  bool remove_breakpoints(pid_t thread);

 private:
  struct Removed {
    pid_t process;
    off_t address;
    std::string breakpoints;
  };
  void update_idle_times();

  const std::string file_;
  const std::map<std::uint64_t, std::string> originals_;
  const std::optional<BreakpointRenewal> renewal_;
  std::span<CodeActivity> activity_;  // This memory is shared with the tracer's process.
  std::vector<Removed> removed_;
  std::optional<clockid_t> clock_;
  double updated_s_ = 0, renewed_s_ = 0;
};

// Like the other overloads, but leaves the hits in `breakpoints`.
WatchedRun watched_run(const Command& command, double limit_s, const std::vector<std::string>& folders,
                       BreakpointTracer& breakpoints);

}  // namespace harness
