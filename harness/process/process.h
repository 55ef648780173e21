// Starts child processes and waits for them. Each child leads its own process group. The whole group is ended at its
// time limit and when the user interrupts swarmperf, and by the kernel if swarmperf is killed. Measured programs are
// started by a small launcher, which leads the group instead (harness/process/starting/launch/main.cpp says why).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace harness {

struct Command {
  std::vector<std::string> arguments;
  std::string folder;                        // "" = here
  std::map<std::string, std::string> added;  // environment variables beside the inherited ones
  std::vector<std::string> removed;          // variables that the child doesn't inherit
  std::vector<int> cores;                    // pins the child to these; empty: all that the harness may use
  std::vector<int> inherited;                // file descriptors that stay open in the child
  bool gives_way = false;                    // runs at low priority
  bool measured = false;                     // started by the launcher, for exact memory and times
  // `with_errors` keeps stdout and stderr together, in the order in which they were written, as 2>&1 does.
  enum class Keep { nothing, whole, end, with_errors };
  Keep output = Keep::nothing;    // what to keep of stdout; `whole` fails beyond 16 MiB, `with_errors` beyond 64 MiB
  bool without_terminal = false;  // it can't open /dev/tty, where it would wait for an answer that nobody can give
  // If set, it gets the output of `with_errors` piece by piece, without a limit, and the outcome has none.
  std::function<void(std::string_view)> on_output = {};
};

struct Limits {
  double seconds = 60;
  std::string watched_file;  // the child is ended if this file outgrows watched_bytes
  std::int64_t watched_bytes = 64 << 20;
  std::function<bool()> only_waits = {};  // called at the limit: true if another process kept it waiting
  std::string_view from = {};             // which setting the seconds come from, for the message
};

struct Outcome {
  int exit = 0;         // exit code, or minus the signal
  std::string failure;  // "", or why it was ended or couldn't start
  bool took_too_long = false;
  bool only_waited = false;  // it only took too long because it waited for the other one
  std::string output;        // stdout, if kept
  std::string errors;        // the end of stderr
  std::int64_t started_ns = 0;
  std::int64_t elapsed_ns = 0;
  std::int64_t user_ns = 0;
  std::int64_t system_ns = 0;
  std::int64_t peak_rss_bytes = 0;  // 0 if unknown: not `measured`, killed, or the launcher is missing
  std::int64_t switches = 0;        // involuntary
};

// Runs all commands at the same time, each with its own limits, and returns their outcomes in order. Calls `started`
// when all of them run. If the user interrupts swarmperf, it ends all children and throws Error with exit code 130 or
// 143.
std::vector<Outcome> run_all(const std::vector<Command>& commands, const std::vector<Limits>& limits,
                             const std::function<void()>& started = {});
Outcome run(const Command& command, const Limits& limits, const std::function<void()>& started = {});

// Splits a command line into arguments as a shell would, without any expansion: spaces, '...', "...", backslash.
// Throws Error(usage) on an open quote.
std::vector<std::string> split_arguments(const std::string& line);

// Returns the file that a shell would start for this command, or "".
std::string found_in_path(const std::string& name);

}  // namespace harness
