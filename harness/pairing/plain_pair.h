// A plain pair runs each version as the user's own command would: on all processors, in the order of the suite, and
// each benchmark for as long as its tool runs it.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "harness/pairing/launcher.h"

namespace harness {

// Returns how long a benchmark may run because its tool, the command or the benchmark itself says so. Returns 0 if
// swarmperf chooses the length, as it does with `long_run`.
double own_length_limit_s(const Arm& arm);
// Returns about how long a plain pair measures each benchmark. One with a setting of its own may take longer.
double usual_plain_run_s(const Arm& arm);
// Whether a plain run of this tool may be too short to show a rare cost.
bool has_brief_plain_runs(const Arm& arm);

// Whether a trial in one of these suites lasts as long as a plain run of the other.
inline bool has_equal_run_length(const SuiteSpec& a, const SuiteSpec& b) {
  return a.long_run_s == b.long_run_s && a.has_explicit_long_run == b.has_explicit_long_run;
}

// Makes the request of a trial, which watches a benchmark for at least as long as a plain run lasts.
void ask_for_full_length(const Arm& arm, LaunchRequest& request);

// Benchmarks of one suite run in the same process if this returns the same text for them.
std::string process_of(const Arm& arm, const Benchmark& benchmark);

// `order` has to include the task's benchmark.
Task as_plain_pair(Task usual, std::shared_ptr<const SuiteOrder> order);

// Turns the request for these tasks, which have one order, into that of a plain run that ends with the last of them.
void ask_for_plain_run(std::span<const Task* const> tasks, bool is_head, LaunchRequest& request);
// Takes the results of all benchmarks in a process, and returns those of the tasks.
std::vector<Launch> without_predecessors(std::span<const Task* const> tasks, std::vector<Launch> launches);

}  // namespace harness
