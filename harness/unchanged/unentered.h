// Benchmarks that could run what a change altered, but do not: error paths, other platforms, functions behind pointers.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/sides/tools.h"

namespace harness {

inline constexpr double trial_s = 0.5;  // This is the default of SuiteSpec::long_run_s, for which a trial runs.

struct Candidate {
  const Task* task;
  std::set<std::string> altered;  // mangled names of the functions that differ and that it may reach
};

struct Unentered {
  std::vector<bool> found;  // by candidate, whether it enters no altered function
  std::size_t untried = 0;  // how many there was no time for
};

// Runs each benchmark of the new version once, on `most_cores` at most. Nothing is timed, so no core has to be
// claimed. Commits are tried by full_trials.h instead, which also traces files. After `limit_s`, no further run begins.
Unentered enter_nothing_altered(const std::vector<Candidate>& candidates, Tools& tools, Random& random, double limit_s,
                                std::size_t most_cores);

}  // namespace harness
