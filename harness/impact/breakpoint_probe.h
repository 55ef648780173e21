// Runs benchmarks with traps in the changed functions, to find those that can reach changed code but never enter it:
// error paths, other platforms, and functions behind pointers.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/versions/measurement_tools.h"

namespace harness {

struct ProbeCandidate {
  const Task* task;
  std::set<std::string> altered;  // mangled names of the changed functions that the benchmark may reach
};

struct ProbeResults {
  std::vector<bool> found;  // for each candidate, whether it entered no changed function
  std::size_t untried = 0;  // the number of candidates for which time ran out
};

// Runs each benchmark of the new version once, on up to `max_cores` cores. Nothing is timed, so no core has to be
// claimed. No run begins after `limit_s`. Commits use the full trials of impact_analysis.h, which also trace files.
ProbeResults run_breakpoint_probes(const std::vector<ProbeCandidate>& candidates, Tools& tools, Random& random,
                                   double limit_s, std::size_t max_cores);

}  // namespace harness
